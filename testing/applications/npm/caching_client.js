// node-redis with its cache on. A line with a value sets `k`; each line is answered with `k`.
import {createInterface} from 'node:readline';
import {setImmediate} from 'node:timers/promises';
import {createClient} from 'redis';

const socket = {host: '127.0.0.1', port: Number(process.argv[2])};
const client = await createClient({socket, RESP: 3, clientSideCache: {ttl: 0}}).connect();
for await (const value of createInterface({input: process.stdin})) {
  if (value) {
    const written = client.set('k', value);
    // Later commands are still under way when the write is answered.
    await setImmediate();
    client.multi().incr('other').exec();
    await written;
  }
  console.log(await client.get('k'));
}
