import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runProgram, type ProgramResult, type ProgramRun } from '../../support/run-program.ts';
import { interopPaths, javaCommand, testJvmFlags } from '../../support/server-programs.ts';

/** The result of `Kdc.logIn`. */
type Ticket = Readonly<Record<string, string>>;

function python(ticket: Ticket, ...args: string[]): Promise<ProgramResult> {
  return runProgram({
    program: interopPaths.python,
    args: [join(interopPaths.sources, 'python', 'kerberos_client.py'), ...args],
    environment: { ...ticket, PYTHONPATH: interopPaths.pythonKerberos },
  });
}

function zkCli(port: number, { KRB5_CONFIG, KRB5CCNAME }: Ticket): ProgramRun {
  const jaas = `${KRB5CCNAME}.jaas`;
  const options = `useTicketCache=true ticketCache="${KRB5CCNAME}" doNotPrompt=true`;
  writeFileSync(jaas, `Client { com.sun.security.auth.module.Krb5LoginModule required ${options}; };`);
  const flags = [`-Djava.security.auth.login.config=${jaas}`, `-Djava.security.krb5.conf=${KRB5_CONFIG}`];
  return javaCommand(
    'org.apache.zookeeper.ZooKeeperMain',
    ['-server', `localhost:${port}`, 'whoami'],
    [...testJvmFlags, ...flags],
  );
}

/** Logs in to `zookeeper/localhost` with a client at its defaults. Returns the user that the server has derived, or the output. */
export async function kerberosUser(client: 'Java' | 'kazoo', port: number, ticket: Ticket): Promise<string> {
  const { output } = await (client === 'Java'
    ? runProgram(zkCli(port, ticket))
    : python(ticket, 'whoami', `localhost:${port}`));
  return /^sasl: (.*)/m.exec(output)?.[1] ?? output;
}

/** The first token of a login to `SERVICE@HOST`. */
export async function firstToken(service: string, ticket: Ticket): Promise<Buffer> {
  const { exitCode, output } = await python(ticket, 'token', service);
  assert.equal(exitCode, 0, output);
  return Buffer.from(output, 'base64');
}
