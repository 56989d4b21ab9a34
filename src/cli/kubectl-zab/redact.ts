import { stringify } from 'yaml';

const REDACTED = 'REDACTED';

/** Objects as YAML, without the values that users and webhooks can fill with secrets: environment variables and foreign annotations. */
export function redactedYaml(objects: unknown): string {
  return stringify(objects, redactField, { lineWidth: 0 });
}

function redactField(key: unknown, value: unknown): unknown {
  if (key === 'env' && Array.isArray(value)) return (value as object[]).map(redactVariable);
  if (key !== 'annotations' && key !== 'podAnnotations') return value;
  return Object.fromEntries(
    Object.entries(value ?? {}).map(([name, text]) => [name, /(^|\.)zabkeeper\.dev\//.test(name) ? text : REDACTED]),
  );
}

function redactVariable(variable: object): object {
  return 'value' in variable ? { ...variable, value: REDACTED } : variable;
}

/** Removes the digest of the super user, passwords in settings and arguments, credentials in URLs, and the audit log, which has users and their ACLs. */
export function redactText(text: string): string {
  return text
    .replaceAll(/(?<=(?:superDigest|password|secret|token)=)[^\s"\\]+/gi, REDACTED)
    .replaceAll(/(?<=:\/\/)[^\s/"]+(?=@)/g, REDACTED)
    .replaceAll(/^.*"log":"audit".*\n?/gm, '');
}
