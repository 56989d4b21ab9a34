import { DatabaseSync } from 'node:sqlite';

/**
 * Writes a database for `grype db import` (schema 6) with one critical advisory, about all versions of an npm package before `fixedIn`.
 * The import adds the tables and columns that are missing here.
 */
export function writeAdvisoryDatabase(file: string, npmPackage: string, fixedIn: string): void {
  const advisory = { id: 'GHSA-test', severities: [{ scheme: 'CHML', value: 'critical', rank: 0 }] };
  const affected = { ranges: [{ version: { constraint: `<${fixedIn}` }, fix: { version: fixedIn, state: 'fixed' } }] };
  const database = new DatabaseSync(file);
  database.exec(`
    CREATE TABLE db_metadata (build_timestamp datetime NOT NULL, model integer NOT NULL, revision integer NOT NULL, addition integer NOT NULL);
    INSERT INTO db_metadata VALUES (datetime(), 6, 1, 0);
    CREATE TABLE providers (id text PRIMARY KEY);
    INSERT INTO providers VALUES ('github');
    CREATE TABLE blobs (id integer PRIMARY KEY, value text NOT NULL);
    INSERT INTO blobs VALUES (1, '${JSON.stringify(advisory)}'), (2, '${JSON.stringify(affected)}');
    CREATE TABLE packages (id integer PRIMARY KEY, ecosystem text, name text);
    INSERT INTO packages VALUES (1, 'npm', '${npmPackage}');
    CREATE TABLE vulnerability_handles (id integer PRIMARY KEY, name text NOT NULL, status text NOT NULL, provider_id text NOT NULL, blob_id integer);
    INSERT INTO vulnerability_handles VALUES (1, '${advisory.id}', 'active', 'github', 1);
    CREATE TABLE affected_package_handles (id integer PRIMARY KEY, vulnerability_id integer NOT NULL, package_id integer, blob_id integer);
    INSERT INTO affected_package_handles VALUES (1, 1, 1, 2);
  `);
  database.close();
}
