// Prints a znode with node-zookeeper-client. support/secure-clients.ts describes the environment variables.
import zookeeper from 'node-zookeeper-client';

const { SERVER, ZNODE, DIGEST } = process.env;
const client = zookeeper.createClient(SERVER);
if (DIGEST !== undefined) client.addAuthInfo('digest', Buffer.from(DIGEST));
client.once('connected', () => {
  client.getData(ZNODE, (error, data) => {
    process.stdout.write(`${error ?? data}\n`);
    client.close();
  });
});
client.connect();
