// The producers and workers of failover.py, which gives an order on each line of the standard
// input, and gets a line of JSON for each.
import {createInterface} from 'node:readline';
import {setTimeout} from 'node:timers/promises';
import {Queue, Worker} from 'bullmq';
import {Redis} from 'ioredis';
import {range, until} from './common.js';

// `direct` has the port of each further client, or null for one more that asks the Sentinels.
const {jobs, sentinels, direct} = JSON.parse(process.argv[2]);
const CONCURRENCY = 16;
// A job whose worker never got the reply waits for these; with the defaults, for a minute.
const STALLS = {lockDuration: 10000, stalledInterval: 5000};

const runs = new Uint32Array(jobs);
const errors = {surviving: {}, affected: {}};
const longest = {pause: 0, surviving: 0, affected: 0};
let begun = 0, acknowledged = 0, allowed = 0, lastCompleted;

// A producer and a worker.
class Client {
  connections = new Set();
  affected = false;  // Its node is down, or it has not recovered from that yet.
  faults = 0;
  faultsBefore = new Map();  // For each job that its worker ran.

  constructor(port) {
    const options = port ? {host: '127.0.0.1', port} :
      {name: 'mymaster', sentinels: sentinels.map((port) => ({host: '127.0.0.1', port}))};
    const connect = (more) => ({connection: this.watch(new Redis({...options, ...more}))});
    this.queue = new Queue('jobs', connect());
    this.worker = new Worker('jobs', async (job) => this.run(job),
      {...connect({maxRetriesPerRequest: null}), concurrency: CONCURRENCY, ...STALLS});
    this.pinged = [...this.connections].filter((each) => !each.blocks);
    for (const each of [this.queue, this.worker]) each.on('error', (e) => this.note(e.message));
    this.worker.on('completed', () => {
      const now = performance.now();
      // Later, workers wait for stalled jobs, and not for the servers.
      if (acknowledged === jobs) return;
      longest.pause = Math.max(longest.pause, now - (lastCompleted ?? now));
      lastCompleted = now;
    });
  }

  watch(connection) {
    this.connections.add(connection);
    connection.on('ready', () => connection.port = connection.stream.remotePort);
    // ioredis would hide it.
    connection.on('reconnecting', () => this.note('the connection was lost'));
    // BullMQ makes the connection on which a worker blocks.
    const duplicate = connection.duplicate.bind(connection);
    connection.duplicate = (options) =>
      Object.assign(this.watch(duplicate(options)), {blocks: true});
    return connection;
  }

  run(job) {
    runs[job.data.n]++;
    this.faultsBefore.set(job.id, this.faults - (this.affected ? 1 : 0));
  }

  note(message) {
    // A worker that lost its node while it finished a job finishes it again, which fails, and then
    // tries to mark it as failed. That second error can come after the client has recovered.
    const interrupted = this.faultsBefore.get(message.match(/job-\d+/)?.[0]) < this.faults;
    const counts = errors[this.affected || interrupted ? 'affected' : 'surviving'];
    const kind = message.replace(/\d+/g, 'N');
    counts[kind] = (counts[kind] ?? 0) + 1;
  }

  async add(n) {
    const began = performance.now(), affected = this.affected, faults = this.faults;
    for (;;) {
      try {
        // With an id of its own, a job that is sent again is not added again.
        await this.queue.add('job', {n}, {jobId: `job-${n}`});
        break;
      } catch (error) {
        this.note(error.message);
        await setTimeout(100);
      }
    }
    acknowledged++;
    const kind = affected || this.faults > faults ? 'affected' : 'surviving';
    longest[kind] = Math.max(longest[kind], performance.now() - began);
  }

  // Beyond `allowed` a few jobs still flow, so that a pause is always the servers'.
  async produce(trickles) {
    while (begun < jobs) {
      const held = begun >= allowed;
      if (held) await setTimeout(100);
      if (begun < jobs && (!held || trickles)) await this.add(begun++);
    }
  }

  async recover() {
    await until(() => [...this.connections].every(({status}) => status === 'ready'));
    // The replies to the commands that were sent again come before these.
    await Promise.allSettled(this.pinged.map((connection) => connection.ping()));
    this.affected = false;
  }
}

const clients = [null, ...direct].map((port) => new Client(port));
for (const {queue, worker} of clients) {
  await Promise.all([queue.waitUntilReady(), worker.waitUntilReady()]);
}
await Promise.all(clients.map((client) => client.recover()));
const began = performance.now();
for (const client of clients) for (const n of range(CONCURRENCY / 2)) client.produce(n === 0);

const orders = {
  // Answers when half of the newly allowed jobs are added, so that a fault meets the full load.
  async allow(count) {
    const half = (Math.max(allowed, acknowledged) + count) / 2;
    allowed = count;
    await until(() => acknowledged >= half);
    return jobs - acknowledged;
  },

  down(port) {
    for (const client of clients) {
      if (![...client.connections].some((connection) => connection.port === port)) continue;
      client.affected = true;
      client.faults++;
    }
  },

  async recover() {
    await Promise.all(clients.filter(({affected}) => affected).map((client) => client.recover()));
  },

  async finish() {
    allowed = jobs;
    const {queue} = clients[0];
    await until(() => acknowledged === jobs);
    while (await queue.getJobCountByTypes('waiting', 'active', 'delayed')) await setTimeout(100);
    return {
      seconds: (performance.now() - began) / 1000,
      lost: runs.filter((count) => count === 0).length,
      twice: runs.filter((count) => count > 1).length,
      completed: await queue.getCompletedCount(),
      errors,
      longest,
    };
  },
};

for await (const line of createInterface({input: process.stdin})) {
  const [order, number] = line.split(' ');
  console.log(JSON.stringify(await orders[order](Number(number)) ?? null));
}
process.exit();
