// redlock. The nodes are one Redis, so each Redlock has one client, at a node of its own.
import assert from 'node:assert/strict';
import {test} from 'node:test';
import Redlock from 'redlock';
import {connect, range} from './common.js';

const PATIENT = {retryCount: -1, retryDelay: 20, retryJitter: 20};
const MINUTE = 60000;

test('no update is lost under the lock', async (t) => {
  await Promise.all(range(6).map(async (n) => {
    const client = connect(t, n % 3);
    const redlock = new Redlock([client], PATIENT);
    for (const _ of range(10)) {
      const lock = await redlock.lock('counting', MINUTE);
      await client.set('count', Number(await client.get('count')) + 1);
      await lock.unlock();
    }
  }));
  assert.equal(await connect(t, 0).get('count'), '60');
});

test('a lock of two resources is extended, and keeps others from each', async (t) => {
  const [owner, other] = [0, 1].map((node) => new Redlock([connect(t, node)], {retryCount: 0}));
  const lock = await owner.lock(['a', 'b'], MINUTE);
  await assert.rejects(other.lock('b', MINUTE), Redlock.LockError);
  await lock.extend(10 * MINUTE);
  assert.ok((await connect(t, 2).pttl('a')) > MINUTE);
  await lock.unlock();
  await other.lock('b', MINUTE);
});

test('an expired lock passes on, and its old owner cannot release it', async (t) => {
  const first = new Redlock([connect(t, 1)], {retryCount: 0});
  const lock = await new Redlock([connect(t, 0)], PATIENT).lock('expiring', 1000);
  const heir = await new Redlock([connect(t, 2)], PATIENT).lock('expiring', MINUTE);
  await assert.rejects(first.unlock(lock), Redlock.LockError);
  await heir.unlock();
});
