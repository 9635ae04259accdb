// bullmq.mjs HOST MACHINE FOLDER: adds and runs jobs until FOLDER has a file "stop", and lists both kinds there.
import { appendFileSync, existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Queue, Worker } from 'bullmq';

const PAUSE_MS = 50;
const DRAIN_MS = 120_000;

const [host, machine, folder] = process.argv.slice(2);
const options = { connection: { host, port: 6379, username: 'jobs', password: 'any' } };
const report = (error) => console.log(`${machine}: ${error.message}`);
const queue = new Queue('mail', options).on('error', report);
const worker = new Worker('mail', async (job) => {
  await sleep(10);
  appendFileSync(`${folder}/completed-${machine}`, `${job.id}\n`);
}, options).on('error', report);

for (let number = 0; !existsSync(`${folder}/stop`); number++) {
  // The library resends a command after a reconnection, and the id keeps that from adding the job twice.
  const job = await queue.add('job', {}, { jobId: `${machine}-${number}` });
  appendFileSync(`${folder}/added-${machine}`, `${job.id}\n`);
  await sleep(PAUSE_MS);
}

const deadline = Date.now() + DRAIN_MS;
do {
  await sleep(1000);
} while (await queue.getJobCountByTypes('waiting', 'active', 'failed') > 0 && Date.now() < deadline);
await Promise.all([worker.close(), queue.close()]);
