/**
 * A node of a lease over UDP. n1 is the store, and the others ask it for the lease. With BUG=waits-for-refusal,
 * an owner goes on until the store refuses it. With BUG=never-retries, a node asks only once. With EXITS=1, an
 * owner exits in place of stepping down. With BUG=forgets, a restarted store grants the lease at once. With
 * BUG=wall-clock, the store expires it by `Date`. On SIGTERM, an owner releases the lease and exits without a word,
 * but with BUG=works-on only after 4 s. With BUG=from-reply, an owner counts its lease from the reply.
 *
 * BUG=impatient is correct, with a short request timeout and a small margin, and BUG=impatient-from-reply is not.
 * With BUG=gives-up or gives-up-late, a standby stops asking a silent store. With BUG=owns-once, a former owner
 * stops asking. BUG=backs-off is correct, and asks a silent store ever more rarely.
 */
import { createSocket } from 'node:dgram';

const PORT = 7000;
const STORE = 'n1';
const RENEWALS_PER_LEASE = 10;
const GIVE_UP_AFTER_MS = { 'gives-up': 10_000, 'gives-up-late': 74_000 };
const MAX_BACKOFF_MS = 60_000;
const LAST_BATCH_MS = 4000;
const name = process.argv[2];
const lease = Number(process.env.LEASE_MS);
const bug = process.env.BUG;
const isImpatient = bug.startsWith('impatient');
/** An owner stops after this share of its lease. */
const safeShare = isImpatient ? 0.99 : 0.7;
const socket = createSocket('udp4').on('error', () => undefined);

function runStore() {
  let owner;
  const now = () => (bug === 'wall-clock' ? Date.now() : performance.now());
  // A node that asks only once needs a store that grants at once.
  let expiresAt = bug === 'forgets' || bug === 'never-retries' ? 0 : now() + lease;
  socket.on('message', (sentAt, { address }) => {
    if (String(sentAt) === 'release') {
      if (owner === address) expiresAt = 0;
      return;
    }
    const isGranted = owner === address || now() > expiresAt;
    if (isGranted) {
      owner = address;
      expiresAt = now() + lease;
    }
    // This line matches `leads`, as the lines of etcd about its own elections do.
    if (isGranted) console.log(`acquired by ${address}`);
    socket.send(isGranted ? sentAt : 'refused', PORT, address);
  });
}

function runCandidate() {
  let isOwner = false;
  let expiry;
  let heardAt = performance.now();
  let askedAt = heardAt;
  const setOwner = (owns) => {
    if (isOwner && !owns && process.env.EXITS) process.exit(1);
    if (isOwner && !owns && bug === 'owns-once') clearInterval(renewals);
    if (owns !== isOwner) console.log(owns ? 'acquired' : 'lost');
    isOwner = owns;
  };
  const ask = () => {
    const now = performance.now();
    if (!expiry && now - heardAt > GIVE_UP_AFTER_MS[bug]) return;
    if (bug === 'backs-off' && now - askedAt < Math.min(askedAt - heardAt, MAX_BACKOFF_MS)) return;
    askedAt = now;
    socket.send(String(now), PORT, STORE);
  };
  const renewals = setInterval(ask, lease / RENEWALS_PER_LEASE);
  socket.on('message', (answer) => {
    heardAt = performance.now();
    if (isImpatient && heardAt - Number(answer) > lease / 6) return;
    const grantedAt =
      bug.endsWith('from-reply') && String(answer) !== 'refused' ? performance.now() : Number(answer);
    const remaining = grantedAt + safeShare * lease - performance.now();
    setOwner(remaining > 0);
    clearTimeout(expiry);
    if (isOwner && bug !== 'waits-for-refusal') expiry = setTimeout(setOwner, remaining, false);
    if (!isOwner && bug === 'never-retries') clearInterval(renewals);
  });
  process.on('SIGTERM', () => {
    clearInterval(renewals);
    clearTimeout(expiry);
    socket.removeAllListeners('message');
    socket.send('release', PORT, STORE, () => {
      if (bug === 'works-on') setTimeout(() => process.exit(0), LAST_BATCH_MS);
      else process.exit(0);
    });
  });
}

if (name === STORE) runStore();
else runCandidate();
socket.bind(PORT, () => console.log('ready'));
