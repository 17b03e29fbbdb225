// Increments `n` for ever. Arguments: the name of a client library, and the ports of the Sentinels.
import {setTimeout as sleep} from 'node:timers/promises';

const [library, ...ports] = process.argv.slice(2);
const sentinels = ports.map(port => ({host: '127.0.0.1', port: Number(port)}));
const timeout = 1000;
const report = error => console.error(String(error));

async function likeIoredis(name) {
  const {default: Redis} = await import(name);
  return new Redis({
    sentinels, name: 'mymaster', failoverDetector: true,
    commandTimeout: timeout, sentinelCommandTimeout: timeout, connectTimeout: timeout,
  }).on('error', report);
}

const connect = {
  ioredis: () => likeIoredis('ioredis'),
  iovalkey: () => likeIoredis('iovalkey'),
  async 'node-redis'() {
    const {createSentinel} = await import('redis');
    // It has no timeout for a command that was sent, only one for a silent socket.
    const options = {socket: {socketTimeout: timeout}, pingInterval: timeout / 4};
    return createSentinel({
      name: 'mymaster', sentinelRootNodes: sentinels,
      nodeClientOptions: options, sentinelClientOptions: options,
    }).on('error', report).connect();
  },
  // GLIDE knows no Sentinel. It finds the master among the addresses, but only when it is created.
  async glide() {
    const {GlideClient} = await import('@valkey/valkey-glide');
    const options = {
      addresses: sentinels,
      requestTimeout: timeout,
      advancedConfiguration: {connectionTimeout: timeout},
    };
    let client;
    return {
      async incr(key) {
        const current = client ??= GlideClient.createClient(options);
        try {
          await (await current).incr(key);
        } catch (error) {
          if (client === current) client = undefined;
          current.then(old => old.close(), () => {});
          throw error;
        }
      },
    };
  },
};

const master = await connect[library]();
for (;;) {
  await Promise.race([master.incr('n').catch(report), sleep(timeout)]);
  await sleep(50);
}
