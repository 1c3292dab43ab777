// Adds and processes jobs while the test kills the server, then checks that none was lost.
const assert = require('assert');
const { Queue, Worker } = require('bullmq');

const JOBS = 400;
const connection = {
  host: '127.0.0.1',
  port: Number(process.argv[2]),
  maxRetriesPerRequest: null,
  retryStrategy: () => 100,
};

async function main() {
  const queue = new Queue('work', { connection }).on('error', () => {});
  const processed = new Set();
  const square = async job => {
    if (job.data.n % 50 === 0 && job.attemptsMade === 0) throw new Error('first attempt');
    processed.add(job.data.n);
    return job.data.n ** 2;
  };
  // A job whose reply the kill swallowed stays active until its lock expires.
  const options = { connection, concurrency: 8, lockDuration: 2000, stalledInterval: 500, maxStalledCount: 99, drainDelay: 1 };
  new Worker('work', square, options).on('error', () => {});
  await Promise.all([0, 1, 2, 3].map(async lane => {
    for (let n = lane; n < JOBS; n += 4) {
      await queue.add('square', { n }, { jobId: `job-${n}`, attempts: 3, delay: n % 3 * 100, priority: n % 2 });
      if (n === JOBS / 2) console.log('halfway');
    }
  }));
  while (await queue.getCompletedCount() < JOBS) await new Promise(resolve => setTimeout(resolve, 50));
  assert.equal(processed.size, JOBS);
  for (const job of await queue.getCompleted()) assert.equal(job.returnvalue, job.data.n ** 2);
  console.log('done');
  process.exit(0);
}

main();
