// Usage: node bullmq.cjs PORT JOBS. Adds and completes that many BullMQ jobs.
const { Queue, Worker } = require('bullmq');

const [port, jobs] = process.argv.slice(2).map(Number);
const connection = { host: '127.0.0.1', port, maxRetriesPerRequest: null };
const BATCH = 500;

async function main() {
  const queue = new Queue('bench', { connection });
  const worker = new Worker('bench', async job => job.data.n, { connection, concurrency: 50 });
  for (let added = 0; added < jobs; added += BATCH) {
    let open = BATCH;
    const finished = new Promise(resolve => worker.on('completed', () => --open || resolve()));
    await Promise.all(
      Array.from({ length: BATCH }, (_, n) =>
        queue.add('mail', { n, to: 'someone@example.com' }, { removeOnComplete: 1000 })));
    await finished;
    worker.removeAllListeners('completed');
  }
  await Promise.all([worker.close(), queue.close()]);
}

main();
