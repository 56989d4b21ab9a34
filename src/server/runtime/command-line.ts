/** The command line with which this process began. `process.argv` is not: the entry point removes the name of the program from it. */
export function commandLine(): string[] {
  // Otherwise the report blocks on a reverse lookup in DNS for both ends of each socket, while clients and members wait for this server.
  Object.assign(process.report, { excludeNetwork: true });
  const { header } = process.report.getReport() as { header: { commandLine: string[] } };
  return header.commandLine;
}
