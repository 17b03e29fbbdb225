// BullMQ: the queue is at one node, and a worker at each of the others.
import assert from 'node:assert/strict';
import {test} from 'node:test';
import {FlowProducer, Queue, QueueEvents, Worker} from 'bullmq';
import {connect, range, until} from './common.js';

async function start(t, name, processor, options = {}) {
  const at = (node) => ({connection: connect(t, node, {db: 1, maxRetriesPerRequest: null})});
  const queue = new Queue(name, at(0));
  const flows = new FlowProducer(at(1));
  const events = new QueueEvents(name, {...at(2), lastEventId: '0'});
  const workers = [1, 2].map((node) => new Worker(name, processor, {...at(node), ...options}));
  const all = [...workers, events, flows, queue];
  const errors = [];
  for (const each of all) each.on('error', (error) => errors.push(error));
  t.after(async () => {
    const seen = [...errors];
    for (const each of all) await each.close();
    assert.deepEqual(seen, []);
  });
  await Promise.all(all.map((each) => each.waitUntilReady()));
  return {queue, flows, events, result: (job) => job.waitUntilFinished(events)};
}

test('each job runs once, and its events arrive', async (t) => {
  const runs = [];
  const {queue, events} = await start(t, 'squares', async (job) => {
    runs.push(job.data.n);
    await job.updateProgress(50);
    return job.data.n ** 2;
  }, {concurrency: 5});
  const results = new Map();
  let progress = 0;
  events.on('progress', () => progress++);
  events.on('completed', ({jobId, returnvalue}) => results.set(jobId, returnvalue));
  const jobs = await queue.addBulk(range(200).map((n) => ({name: 'square', data: {n}})));
  await until(() => results.size === 200);
  assert.deepEqual(jobs.map((job) => results.get(job.id)), range(200).map((n) => n ** 2));
  assert.deepEqual(runs.sort((a, b) => a - b), range(200));
  assert.equal(progress, 200);
  assert.equal(await queue.getCompletedCount(), 200);
  await queue.obliterate();
  assert.equal(await queue.getCompletedCount(), 0);
});

test('a delayed job waits', async (t) => {
  const {queue, result} = await start(t, 'delays', async () => Date.now());
  const due = Date.now() + 500;
  assert.ok((await result(await queue.add('later', {}, {delay: 500}))) >= due);
});

test('a job is retried until its attempts are used up', async (t) => {
  const {queue, result} = await start(t, 'retries', async (job) => {
    if (job.attemptsMade < job.data.failures) throw new Error('not yet');
    return job.attemptsMade;
  });
  const options = {attempts: 3, backoff: {type: 'exponential', delay: 50}};
  assert.equal(await result(await queue.add('flaky', {failures: 2}, options)), 2);
  await assert.rejects(result(await queue.add('broken', {failures: 3}, options)), /not yet/);
  assert.deepEqual((await queue.getFailed()).map((job) => job.name), ['broken']);
});

test('priorities order jobs, and an id is added once', async (t) => {
  const runs = [];
  const {queue} = await start(t, 'priorities', async (job) => runs.push(job.opts.priority));
  await queue.setGlobalConcurrency(1);
  await queue.pause();
  for (const priority of [3, 1, 2, 1]) {
    await queue.add('job', {}, {priority, jobId: `p${priority}`});
  }
  await queue.resume();
  await until(async () => (await queue.getCompletedCount()) === 3);
  assert.deepEqual(runs, [1, 2, 3]);
});

test('a parent gets the results of its children', async (t) => {
  const {flows, result} = await start(t, 'flows', async (job) =>
    job.data.n ?? Object.values(await job.getChildrenValues()).reduce((a, b) => a + b));
  const children = [1, 2, 3].map((n) => ({name: 'part', queueName: 'flows', data: {n}}));
  const {job} = await flows.add({name: 'sum', queueName: 'flows', data: {}, children});
  assert.equal(await result(job), 6);
});

test('a scheduler repeats a job', async (t) => {
  const {queue} = await start(t, 'ticks', async () => {});
  await queue.upsertJobScheduler('tick', {every: 200});
  await until(async () => (await queue.getCompletedCount()) >= 3);
  assert.ok(await queue.removeJobScheduler('tick'));
});

test('workers share a rate limit', async (t) => {
  const {queue} = await start(t, 'limited', async () => {}, {limiter: {max: 2, duration: 300}});
  const began = Date.now();
  await queue.addBulk(range(6).map(() => ({name: 'job', data: {}})));
  await until(async () => (await queue.getCompletedCount()) === 6);
  assert.ok(Date.now() - began >= 550);
});
