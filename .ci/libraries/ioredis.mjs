// ioredis.mjs HOST FILE CHANNEL...: appends each message to the file. Like many applications, it ends if a command is refused.
import { appendFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import Redis from 'ioredis5';

const [host, file, ...channels] = process.argv.slice(2);
const connect = () => new Redis({ host, username: 'jobs', password: 'any', maxRetriesPerRequest: null })
  .on('error', (error) => console.log(error.message));

await connect().on('message', (channel, message) => appendFileSync(file, `${channel} ${message}\n`)).subscribe(...channels);

const client = connect();
for (;;) {
  await client.incr('requests');
  await sleep(100);
}
