// What the programs share.
import {setTimeout} from 'node:timers/promises';
import {Redis} from 'ioredis';

export const range = (count) => [...Array(count).keys()];

export async function until(condition) {
  while (!(await condition())) await setTimeout(10);
}

// Returns a client of node 0, 1 or 2, which is closed when test `t` ends.
export function connect(t, node, options = {}) {
  const port = Number(process.env.REDIS_PORTS.split(',')[node]);
  const client = new Redis({host: '127.0.0.1', port, ...options});
  // Added last, so that those who use the client are closed before it.
  t.after(() => t.after(() => client.disconnect()));
  return client;
}
