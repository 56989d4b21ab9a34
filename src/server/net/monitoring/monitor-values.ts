import { inMonitorOrder } from './monitor-order.ts';
import type { Metric } from './metric.ts';
import { averageOf, quantilesOf, type SummaryReading } from '../../../common/summary.ts';

const PERCENTILES = { p50: 0.5, p95: 0.95, p99: 0.99, p999: 0.999 };

/** A line of `mntr`, without the prefix `zk_`. */
export interface MonitorValue {
  readonly name: string;
  readonly value: number | string;
  /** See {@link NumberMetric.isDecimal}. */
  readonly isDecimal: boolean;
}

/** The metrics as `mntr` and `/commands/monitor` show them. A summary becomes several values, with ZooKeeper's names. */
export function monitorValues(metrics: readonly Metric[]): readonly MonitorValue[] {
  return inMonitorOrder(metrics).flatMap((metric): readonly MonitorValue[] => {
    if (metric.type === 'text') return [{ name: metric.name, value: metric.value, isDecimal: false }];
    if (metric.type === 'summary') {
      const { series, hasPercentiles } = metric;
      return series.flatMap(({ key, reading }) => summaryValues(nameOf(metric, key), reading, hasPercentiles));
    }
    return metric.series.map(({ key, value }) => numberValue(nameOf(metric, key), value, metric.isDecimal));
  });
}

function nameOf({ name }: Metric, key: string | undefined): string {
  return key === undefined ? name : `${key}_${name}`;
}

/** The answer to `mntr`. */
export function monitorText(metrics: readonly Metric[]): string {
  return monitorValues(metrics)
    .map(({ name, value, isDecimal }) => {
      const text = isDecimal && Number.isInteger(value) ? `${value}.0` : value;
      return `zk_${name}\t${text}\n`;
    })
    .join('');
}

function summaryValues(name: string, reading: SummaryReading, hasPercentiles: boolean): readonly MonitorValue[] {
  const { count, sum, min, max } = reading;
  return [
    numberValue(`avg_${name}`, averageOf(reading), true),
    numberValue(`min_${name}`, min, false),
    numberValue(`max_${name}`, max, false),
    numberValue(`cnt_${name}`, count, false),
    numberValue(`sum_${name}`, sum, false),
    ...(hasPercentiles ? percentileValues(name, reading) : []),
  ];
}

/** In ZooKeeper the percentiles are those of a random sample of all values, and here those of the latest values. */
function percentileValues(name: string, reading: SummaryReading): readonly MonitorValue[] {
  const percentiles = Object.entries(PERCENTILES);
  const values = quantilesOf(
    reading,
    percentiles.map(([, quantile]) => quantile),
  );
  return percentiles.map(([prefix], at) => numberValue(`${prefix}_${name}`, values[at] || 0, false));
}

/** Rounds to an integer or to four decimal places, as ZooKeeper does. */
function numberValue(name: string, value: number, isDecimal: boolean): MonitorValue {
  return { name, value: isDecimal ? Math.round(value * 10_000) / 10_000 : Math.round(value), isDecimal };
}
