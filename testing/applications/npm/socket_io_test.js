// socket.io with its Redis adapter: a server at each node, and a client at each server.
import assert from 'node:assert/strict';
import {once} from 'node:events';
import {createServer} from 'node:http';
import {test} from 'node:test';
import {createAdapter} from '@socket.io/redis-adapter';
import {Server} from 'socket.io';
import {io} from 'socket.io-client';
import {connect, range, until} from './common.js';

async function start(t, node) {
  const publisher = connect(t, node);
  const subscriber = connect(t, node);
  const http = createServer().listen(0, '127.0.0.1');
  await once(http, 'listening');
  const server = new Server(http, {adapter: createAdapter(publisher, subscriber)});
  server.on('connection', (socket) => socket.join(`room ${node}`));
  server.on('which node', (answer) => answer(node));
  const client = io(`http://127.0.0.1:${http.address().port}`);
  const news = [];
  client.on('news', (item) => news.push(item));
  client.on('which node', (answer) => answer(node));
  t.after(async () => {
    client.close();
    await server.close();
    await subscriber.ping();  // Its reply follows those to the adapter's UNSUBSCRIBE.
  });
  await new Promise((resolve) => client.once('connect', resolve));
  await subscriber.ping();
  return {server, client, news};
}

test('three servers act as one', async (t) => {
  const all = await Promise.all(range(3).map((node) => start(t, node)));
  const [a, b, c] = all;

  await t.test('broadcasts reach all clients in order, or those of a room', async () => {
    const bytes = Buffer.from([0, 255, 13, 10]);
    for (const n of range(100)) a.server.emit('news', n);
    a.server.to('room 1').emit('news', bytes);
    a.server.emit('news', 'end');
    await until(() => all.every(({news}) => news.at(-1) === 'end'));
    assert.deepEqual(a.news, [...range(100), 'end']);
    assert.deepEqual(b.news, [...range(100), bytes, 'end']);
    assert.deepEqual(c.news, [...range(100), 'end']);
  });

  // The adapter asks PUBSUB NUMSUB how many answers to await, so that must count all nodes.
  await t.test('a server finds the sockets of all', async () => {
    const sockets = await b.server.fetchSockets();
    assert.deepEqual(sockets.map(({id}) => id).sort(), all.map(({client}) => client.id).sort());
  });

  await t.test('all servers and all clients answer', async () => {
    assert.deepEqual((await c.server.serverSideEmitWithAck('which node')).sort(), [0, 1]);
    assert.deepEqual((await a.server.timeout(30000).emitWithAck('which node')).sort(), [0, 1, 2]);
  });

  await t.test('a server disconnects the client of another', async () => {
    a.server.in('room 2').disconnectSockets();
    await until(() => c.client.disconnected);
    assert.ok(b.client.connected);
  });
});
