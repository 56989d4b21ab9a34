import type { SummaryReading } from '../../../common/summary.ts';

export type Metric = NumberMetric | SummaryMetric | TextMetric;

interface Named {
  /** ZooKeeper's name if it has the same metric, so that existing dashboards and scripts work. */
  readonly name: string;
  /** What it measures, and the unit. */
  readonly help: string;
}

export interface NumberMetric extends Named {
  /** A counter never decreases, except for a restart of the process. */
  readonly type: 'gauge' | 'counter';
  /** One entry per value of the label `key`; a single entry without a key if the metric has no label. */
  readonly series: readonly { readonly key?: string; readonly value: number }[];
  /** ZooKeeper has decimal places in this metric. In `mntr`, all others are integers, because tools derive the type from the text. */
  readonly isDecimal: boolean;
}

export interface SummaryMetric extends Named {
  readonly type: 'summary';
  /** One entry per value of the label `key`; a single entry without a key if the metric has no label. */
  readonly series: readonly { readonly key?: string; readonly reading: SummaryReading }[];
  /** Whether ZooKeeper has percentiles of it in `mntr`. */
  readonly hasPercentiles: boolean;
}

/** A text, which only `mntr` and `/commands/monitor` show: Prometheus has numbers only. */
export interface TextMetric extends Named {
  readonly type: 'text';
  readonly value: string;
}

/** Collects metrics. */
export class MetricList {
  readonly metrics: Metric[] = [];

  gauge(name: string, value: number, help: string): void {
    this.metrics.push({ type: 'gauge', name, series: [{ value }], isDecimal: false, help });
  }

  /** Adds a gauge with decimal places. See {@link NumberMetric.isDecimal}. */
  decimalGauge(name: string, value: number, help: string): void {
    this.metrics.push({ type: 'gauge', name, series: [{ value }], isDecimal: true, help });
  }

  /** Adds one gauge per value of the label `key`. */
  gauges(name: string, values: Iterable<readonly [string, number]>, help: string): void {
    this.metrics.push({ type: 'gauge', name, series: keyed(values), isDecimal: false, help });
  }

  decimalGauges(name: string, values: Iterable<readonly [string, number]>, help: string): void {
    this.metrics.push({ type: 'gauge', name, series: keyed(values), isDecimal: true, help });
  }

  counter(name: string, value: number, help: string): void {
    this.metrics.push({ type: 'counter', name, series: [{ value }], isDecimal: false, help });
  }

  /** Adds one counter per value of the label `key`. */
  counters(name: string, values: Iterable<readonly [string, number]>, help: string): void {
    this.metrics.push({ type: 'counter', name, series: keyed(values), isDecimal: false, help });
  }

  text(name: string, value: string, help: string): void {
    this.metrics.push({ type: 'text', name, value, help });
  }

  summary(name: string, reading: SummaryReading, help: string): void {
    this.metrics.push({ type: 'summary', name, series: [{ reading }], hasPercentiles: false, help });
  }

  /** Adds one summary for each value of the label `key`. */
  summaries(name: string, readings: Iterable<readonly [string, SummaryReading]>, help: string): void {
    const series = [...readings].map(([key, reading]) => ({ key, reading }));
    this.metrics.push({ type: 'summary', name, series, hasPercentiles: false, help });
  }

  /** Adds a summary with percentiles. */
  distribution(name: string, reading: SummaryReading, help: string): void {
    this.metrics.push({ type: 'summary', name, series: [{ reading }], hasPercentiles: true, help });
  }

  /** Adds one summary with percentiles for each value of the label `key`. */
  distributions(name: string, readings: Iterable<readonly [string, SummaryReading]>, help: string): void {
    const series = [...readings].map(([key, reading]) => ({ key, reading }));
    this.metrics.push({ type: 'summary', name, series, hasPercentiles: true, help });
  }
}

function keyed(values: Iterable<readonly [string, number]>): NumberMetric['series'] {
  return [...values].map(([key, value]) => ({ key, value }));
}
