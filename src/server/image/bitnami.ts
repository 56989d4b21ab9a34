import { throwInvalidConfig } from '../config/invalid-config.ts';
import type { Property } from '../config/properties.ts';
import { isWildcard } from '../config/servers.ts';
import { PROMETHEUS_PROVIDER, type ZooConfig } from '../config/zoo-cfg.ts';
import type { VariableReader } from './variable-reader.ts';

/** What the switches of Bitnami's image configure. */
export interface BitnamiSettings {
  readonly properties: readonly Property[];
  /** The content of a JAAS file; empty without SASL. */
  readonly jaas: string;
  /** The SASL users of clients, with their passwords. */
  readonly users: ReadonlyMap<string, string>;
}

const KEYS_BY_SWITCH = {
  ZOO_ENABLE_ADMIN_SERVER: ['admin.enableServer'],
  ZOO_LISTEN_ALLIPS_ENABLED: ['quorumListenOnAllIPs'],
  ZOO_RECONFIG_ENABLED: ['reconfigEnabled'],
  ZOO_TLS_QUORUM_ENABLE: ['sslQuorum'],
  ZOO_ENABLE_QUORUM_AUTH: ['quorum.auth.enableSasl', 'quorum.auth.learnerRequireSasl', 'quorum.auth.serverRequireSasl'],
};

/** Either lets Bitnami's image start without logins. Later releases have the second. */
export const ANONYMOUS_SWITCHES = ['ALLOW_ANONYMOUS_LOGIN', 'ALLOW_EMPTY_PASSWORD'];

const STORE_FIELDS = { FILE: 'location', PASSWORD: 'password', TYPE: 'type' };

/** @throws CodedError ZK_CONFIG_INVALID */
export function readBitnamiSettings(variables: VariableReader): BitnamiSettings {
  const hasLogins = variables.switch('ZOO_ENABLE_AUTH') === true;
  if (!hasLogins && !ANONYMOUS_SWITCHES.some((name) => variables.switch(name) === true)) {
    const off = ANONYMOUS_SWITCHES.find((name) => variables.switch(name) === false);
    if (off !== undefined) throwInvalidConfig(off, 'is off, but no client can log in: set ZOO_ENABLE_AUTH=yes');
  }
  const users = readUsers(variables, 'ZOO_SERVER', hasLogins);
  return {
    properties: [
      ...switches(variables),
      ...metrics(variables),
      ...onlyIf(variables.switch('ZOO_TLS_CLIENT_ENABLE'), [
        ...variables.property('ZOO_TLS_PORT_NUMBER', 'secureClientPort', '3181'),
        ...stores(variables, 'ZOO_TLS_CLIENT', 'ssl'),
        ...variables.property('ZOO_TLS_CLIENT_AUTH', 'ssl.clientAuth'),
      ]),
      ...onlyIf(variables.switch('ZOO_TLS_QUORUM_ENABLE'), [
        ...stores(variables, 'ZOO_TLS_QUORUM', 'ssl.quorum'),
        ...variables.property('ZOO_TLS_QUORUM_CLIENT_AUTH', 'ssl.quorum.clientAuth'),
      ]),
    ],
    jaas: (hasLogins ? section('Server', userOptions(users)) : '') + quorumSections(variables),
    users: new Map(users),
  };
}

/**
 * Warnings for what Bitnami's image closes in later releases of 3.9.5, and leaves open in earlier ones. The variables do not tell which
 * release they were written for, and closing it would lock out the clients of an earlier one.
 */
export function openAccessWarnings(variables: VariableReader, config: ZooConfig): string[] {
  const isOn = (name: string): boolean => variables.switch(name) === true;
  const warnings: string[] = [];
  if (isOn('ZOO_ENABLE_AUTH') && config.logins.requiredLogins.length === 0) {
    warnings.push(
      'ZOO_ENABLE_AUTH does not keep anonymous clients out: to require a login, set ZOO_CFG_sessionRequireClientSASLAuth=true',
    );
  }
  const [secure] = config.clientPorts.listeners;
  if (isOn('ZOO_TLS_CLIENT_ENABLE') && secure !== undefined && secure.port !== config.clientAddress?.port) {
    warnings.push(
      `ZOO_TLS_CLIENT_ENABLE leaves the plaintext port open: to close it, set ZOO_PORT_NUMBER=${secure.port}`,
    );
  }
  if (
    isOn('ZOO_ENABLE_ADMIN_SERVER') &&
    variables.text('ZOO_ADMIN_SERVER_ADDRESS') === undefined &&
    isWildcard(config.admin.host)
  ) {
    warnings.push(
      'ZOO_ENABLE_ADMIN_SERVER opens the admin port on all addresses: to restrict it, set ZOO_ADMIN_SERVER_ADDRESS=127.0.0.1',
    );
  }
  return warnings;
}

function onlyIf(isOn: boolean | undefined, properties: readonly Property[]): readonly Property[] {
  return isOn === true ? properties : [];
}

function switches(variables: VariableReader): Property[] {
  return Object.entries(KEYS_BY_SWITCH).flatMap(([variable, keys]) => {
    const isOn = variables.switch(variable);
    return isOn === undefined ? [] : keys.map((key) => ({ key, value: String(isOn), variable }));
  });
}

function metrics(variables: VariableReader): readonly Property[] {
  const variable = 'ZOO_ENABLE_PROMETHEUS_METRICS';
  return onlyIf(variables.switch(variable), [
    { key: 'metricsProvider.className', value: PROMETHEUS_PROVIDER, variable },
    ...variables.property('ZOO_PROMETHEUS_METRICS_PORT_NUMBER', 'metricsProvider.httpPort'),
  ]);
}

function stores(variables: VariableReader, variablePrefix: string, keyPrefix: string): Property[] {
  return ['keyStore', 'trustStore'].flatMap((store) =>
    Object.entries(STORE_FIELDS).flatMap(([suffix, field]) =>
      variables.property(`${variablePrefix}_${store.toUpperCase()}_${suffix}`, `${keyPrefix}.${store}.${field}`),
    ),
  );
}

type Options = readonly (readonly [name: string, value: string])[];

function readUsers(variables: VariableReader, prefix: string, isOn: boolean): Options {
  const [users, passwords] = [variables.list(`${prefix}_USERS`), variables.list(`${prefix}_PASSWORDS`)];
  if (!isOn) return [];
  if (users.length !== passwords.length) {
    throwInvalidConfig(
      `${prefix}_USERS`,
      `has ${users.length} users for ${passwords.length} passwords: write one for each in ${prefix}_PASSWORDS, without commas, semicolons and spaces in it`,
    );
  }
  return users.map((user, index) => [user, passwords[index] ?? '']);
}

function quorumSections(variables: VariableReader): string {
  const isOn = variables.switch('ZOO_ENABLE_QUORUM_AUTH') === true;
  const users = readUsers(variables, 'ZOO_QUORUM_SERVER', isOn);
  const [user, password] = ['USER', 'PASSWORD'].map((name) => variables.text(`ZOO_QUORUM_LEARNER_${name}`));
  if (!isOn) return '';
  if (user === undefined || password === undefined || users.length === 0) {
    throwInvalidConfig(
      'ZOO_ENABLE_QUORUM_AUTH',
      'needs passwords: set ZOO_QUORUM_LEARNER_USER, ZOO_QUORUM_LEARNER_PASSWORD, ZOO_QUORUM_SERVER_USERS and ZOO_QUORUM_SERVER_PASSWORDS',
    );
  }
  const own = Object.entries({ username: user, password });
  return section('QuorumLearner', own) + section('QuorumServer', userOptions(users));
}

function userOptions(users: Options): Options {
  return users.map(([user, password]) => [`user_${user}`, password]);
}

function section(name: string, options: Options): string {
  const quoted = options.map((option) => option.map((text) => JSON.stringify(text)).join('='));
  return `${name} { DigestLoginModule required ${quoted.join(' ')}; };\n`;
}
