import type { Metric, SummaryMetric } from './metric.ts';
import { quantilesOf } from '../../../common/summary.ts';

/** The quantiles of ZooKeeper's Prometheus exporter. */
const QUANTILES = [0.5, 0.9, 0.99];

/** The same with those of `mntr`, for metrics that have percentiles there. */
const PERCENTILES = [0.5, 0.9, 0.95, 0.99, 0.999];

/**
 * Formats metrics for Prometheus.
 *
 * @see https://prometheus.io/docs/instrumenting/exposition_formats/
 */
export function prometheusText(metrics: readonly Metric[]): string {
  return metrics.map(family).join('');
}

function family(metric: Metric): string {
  const { name, type, help } = metric;
  if (type === 'text') return '';
  const samples =
    type === 'summary'
      ? metric.series.flatMap((one) => summaryLines(metric, one))
      : metric.series.map(({ key, value }) => `${name}${labelsOf(labelOf(key))} ${number(value)}`);
  return samples.length === 0 ? '' : [`# HELP ${name} ${help}`, `# TYPE ${name} ${type}`, ...samples, ''].join('\n');
}

function summaryLines(
  { name, hasPercentiles }: SummaryMetric,
  { key, reading }: SummaryMetric['series'][number],
): string[] {
  const label = labelOf(key);
  const labels = labelsOf(label);
  const quantiles = hasPercentiles ? PERCENTILES : QUANTILES;
  const values = quantilesOf(reading, quantiles);
  return [
    ...quantiles.map(
      (part, at) => `${name}{${[...label, `quantile="${part}"`].join(',')}} ${number(values[at] ?? Number.NaN)}`,
    ),
    `${name}_count${labels} ${number(reading.count)}`,
    `${name}_sum${labels} ${number(reading.sum)}`,
  ];
}

function labelOf(key: string | undefined): readonly string[] {
  // A key can be the name of a znode, so it can contain every character except for control characters.
  return key === undefined ? [] : [`key="${key.replaceAll(/["\\]/g, String.raw`\$&`)}"`];
}

function labelsOf(labels: readonly string[]): string {
  return labels.length === 0 ? '' : `{${labels.join(',')}}`;
}

/** Three decimal places: durations are in milliseconds and measured in microseconds. */
function number(value: number): string {
  return Number.isFinite(value) ? String(Math.round(value * 1000) / 1000) : 'NaN';
}
