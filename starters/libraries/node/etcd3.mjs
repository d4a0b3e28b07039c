// Takes and releases etcd3's lock. Change the calls and their options to those of your own code.
// With the argument `election`, it campaigns instead, and stops the work when the campaign fails.
import { Etcd3 } from 'etcd3';
import { KEY, LEASE, serve, VARIANTS, work } from './protocol.mjs';

const client = new Etcd3({ hosts: process.env.ETCD_ENDPOINTS.split(',') });
const seconds = Math.ceil(LEASE / 1000);
const election = client.election(KEY, seconds);

const lead = async () => {
  const loss = new AbortController();
  const campaign = election.campaign(process.env.CONTENDER).on('error', () => loss.abort());
  try {
    await campaign.wait();
    await work(loss.signal);
  } finally {
    await campaign.resign();
  }
};

const lock = () =>
  client
    .lock(KEY)
    .ttl(seconds)
    .do(() => work());

await serve(VARIANTS.includes('election') ? lead : lock);
