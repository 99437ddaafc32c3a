// The view of locks, with the details and the forced release of one lock.

import {ask, changeWith, clock, Refusal, refusalText, settings} from './api.js';
import {count, rounded, seconds, secondsSince, spoken, timeOfDay, unescaped, visible} from './text.js';
import {element, emptyState, facts, moreButton, notice, ROWS, showItems, showParts, write} from './elements.js';
import {poll, searchField} from './page.js';
import {actionPart, askForReason} from './actions.js';

const PAGE_SIZE = 1000; // of a store's list of locks, as many as the endpoint gives
const LISTING_REQUESTS = 4; // per store and refresh; the endpoint limits the work of each
const LEASE_TOLERANCE_SECONDS = 3; // a listed lease was read some time before the response arrives

export const locks = {
    id: 'locks',
    title: 'Locks',
    scope: 'cluster',
    filter: '',
    rows: ROWS,
    pages: 1,
    leases: new Map(), // by grant

    async load(isSuperseded) {
        const {scope} = this;
        const filter = this.filter.trim();
        const here = await ask(settings.endpoints.locks.path, {filter});
        const local = here.locks.map(withLeaseEnd);
        const listed = new Map(); // by lock, because a listing can repeat one
        const notes = [];
        let isMore = false;
        let isStoreDown = false;
        for (const store of scope === 'local' ? here.stores ?? [] : []) {
            // Reads a lock that nobody holds, because only a request to the store shows whether it is available.
            if (await ask(lockAddress('distlock-console'), {store}).then(() => false, refusal => refusal.status === 503)) {
                isStoreDown = true;
                notes.push(`Store \u201c${visible(store)}\u201d is unavailable. Locks cannot be acquired, and those below are lost when their leases expire.`);
            }
        }
        for (const store of scope === 'local' ? [] : here.stores ?? ['']) {
            try {
                isMore = await this.loadStore({store, filter}, listed, isSuperseded) || isMore;
            } catch (refusal) {
                isStoreDown ||= refusal.status === 503;
                const problem = refusal.status === 400 ? 'cannot list the locks of all processes.'
                    : refusal.status === 503 ? 'is unavailable.' : `could not be queried: ${refusal.message}`;
                notes.push(`${store ? `Store \u201c${visible(store)}\u201d` : 'The store'} ${problem} Locks of other processes may be missing.`);
            }
        }
        if (scope !== 'local' && here.stores?.length === 0) {
            notes.push('This process has not used a lock store yet, so no store was queried.');
        }
        const unlisted = local.filter(lock => !listed.has(keyOfLock(lock)) && (scope === 'local' || lock.state !== 'free' || lock.waiters));
        const all = [...listed.values(), ...await this.withHolders(unlisted)];
        if (isSuperseded()) {
            return;
        }
        this.judgeLeases(all);
        all.sort((one, other) => waitersOf(other) - waitersOf(one) || ((one.since ?? '') < (other.since ?? '') ? -1 : 1));
        this.data = {all, scope, filter, notes, isMore, isPartial: isMore || scope !== 'local' && notes.length > 0, problem: isStoreDown && 'Store unavailable',
            process: here.process, hasSeveralStores: here.stores?.length > 1};
    },

    /** Follows the cursor of a store's listing. Returns true if it stopped before the end. */
    async loadStore(query, listed, isSuperseded) {
        const sizeMax = listed.size + this.pages * PAGE_SIZE;
        let cursor;
        for (let request = 0; request < this.pages * LISTING_REQUESTS && listed.size < sizeMax && !isSuperseded(); request++) {
            const page = await ask(settings.endpoints.locks.path, {...query, scope: 'cluster', limit: PAGE_SIZE, cursor});
            page.locks.forEach(lock => listed.set(keyOfLock(lock), {...withLeaseEnd(lock), isOfStore: true}));
            cursor = page.nextCursor;
            if (!cursor) {
                return false;
            }
        }
        return true;
    },

    /** A lease is renewed after a third of its time. One below half of the most that was seen of the same grant has missed a renewal. */
    judgeLeases(all) {
        const before = this.leases;
        this.leases = new Map();
        for (const lock of all.filter(lock => lock.leaseEnds !== undefined)) {
            const grant = `${keyOfLock(lock)} ${lock.lastToken ?? lock.token} ${holderParts(lock).process}`;
            const left = seconds(lock.leaseLeft);
            const seen = before.get(grant);
            // an earlier expiry means a new, shorter lease, for example after the reader with the longest one has left
            const isSameLease = seen && lock.leaseEnds > seen.leaseEnds - LEASE_TOLERANCE_SECONDS;
            lock.fullLease = isSameLease ? Math.max(left, seen.fullLease) : left;
            lock.isRunningDown = left < lock.fullLease / 2;
            this.leases.set(grant, lock);
        }
    },

    /** Asks the store who has the locks that this process waits for. */
    async withHolders(known) {
        const waitedFor = known.filter(lock => !lock.holder && lock.waiters > 0).slice(0, 10);
        await Promise.all(waitedFor.map(async lock => {
            try {
                const {holder, since, token, leaseLeft} = await readLock(lock.store, lock.path);
                Object.assign(lock, withLeaseEnd({holder, since, token, leaseLeft}));
            } catch (refusal) {
                lock.isFree = refusal.status === 404;
            }
        }));
        return known;
    },

    badge() {
        return {text: this.data.all.length.toLocaleString('en') + (this.data.isPartial ? '+' : ''), isUrgent: false};
    },

    create(place) {
        this.headline = element('h1');
        this.subline = element('p', {class: 'subline'});
        this.notes = element('div');
        const choice = (scope, label) => element('label', {},
            element('input', {
                type: 'radio', name: 'scope', value: scope, checked: this.scope === scope,
                onchange: () => {
                    this.scope = scope;
                    this.rows = ROWS;
                    poll.now();
                }
            }),
            element('span', {}, label));
        this.body = element('tbody');
        this.table = element('table', {class: 'locks'},
            element('thead', {}, element('tr', {},
                ['Lock', 'Held by', 'Since', 'Lease', 'Waiting', 'Token'].map(name => element('th', {scope: 'col'}, name)))),
            this.body);
        this.rest = element('div');
        place.replaceChildren(
            element('div', {class: 'title'}, this.headline, this.subline),
            element('div', {class: 'tools'},
                element('fieldset', {class: 'choice'}, element('legend', {class: 'unseen'}, 'Locks of'),
                    choice('cluster', 'All processes'), choice('local', 'This process')),
                searchField(this, 'Name, key or process', 'Filter by name, key or process')),
            this.notes, this.table, this.rest);
    },

    show() {
        const {all, notes, isMore, process, hasSeveralStores} = this.data;
        this.showHeadline();
        showParts(this.notes, [...notes.map(text => notice(text, 'warning')),
            isMore && notice(['Only part of the store was searched. Locks of other processes may be missing. ',
                element('button', {type: 'button', onclick: () => {
                    this.pages *= 2;
                    poll.now();
                }}, 'Search further')], 'warning')]);
        const shown = all.slice(0, this.rows);
        showItems(this.body, shown, keyOfLock, () => lockRow(process, hasSeveralStores));
        this.table.hidden = shown.length === 0;
        showParts(this.rest, [
            all.length ? null : this.emptyState(),
            moreButton(shown.length, all.length, () => {
                this.rows += ROWS;
                this.show();
            })
        ]);
    },

    emptyState() {
        const {scope, filter, isPartial} = this.data;
        if (isPartial) {
            return emptyState('The list is incomplete', `Other processes may hold ${filter ? 'matching ' : ''}locks that are not listed.`);
        }
        if (filter) {
            return emptyState(`No lock matches \u201c${visible(filter)}\u201d`, 'The filter searches names, keys, processes, threads and stores.');
        }
        return scope === 'local'
            ? emptyState('This process holds no locks', 'A lock appears here while this process holds it or waits for it.')
            : emptyState('No locks are held', 'A lock appears here while any process holds it, for example in a @DistributedLock method.');
    },

    showHeadline() {
        const {all, filter, isPartial} = this.data;
        const first = all[0];
        const contended = all.filter(lock => waitersOf(lock) > 0).length;
        if (!contended) {
            const total = count(all.length, filter ? 'matching lock' : 'lock');
            write(this.headline, !first ? 'Locks' : isPartial ? `At least ${total}` : `${total}, no ${all.every(areWaitersKnown) ? '' : 'known '}waiters`);
            write(this.subline, '');
            return;
        }
        write(this.headline, `${waiting(first)} for ${lockTitle(first)}`);
        const holder = !first.holder ? `${holderUnlessKnown(first)}.`
            : first.isRunningDown ? `${holderParts(first).process} is not renewing its lease. The process may be paused or stopped, or the lock is kept for its minimum hold time. It becomes available when the lease expires.`
                : `Held by ${holderParts(first).process} for ${spoken(secondsSince(first.since))}.`;
        write(this.subline, `${holder} ${contended > 1 ? `${count(contended - 1, 'other listed lock has', 'other listed locks have')} waiters.`
            : isPartial || filter || !all.slice(1).every(areWaitersKnown) ? '' : 'No other lock has waiters.'}`);
    },

    tick() {
        this.showHeadline();
        for (const part of this.body.shown?.values() ?? []) {
            part.tick();
        }
    }
};

function keyOfLock(lock) {
    return `${lock.store}/${lock.path}`;
}

/** The parts of a key as the application gave them. */
function keyText(lock) {
    return lock.key.split(':').map(part => visible(unescaped(part))).join(' : ');
}

function lockTitle(lock) {
    return lock.key ? `${lock.name} ${keyText(lock)}` : lock.name;
}

function withLeaseEnd(lock) {
    const left = seconds(lock.leaseLeft);
    return left === null ? lock : {...lock, leaseEnds: performance.now() / 1000 + left};
}

/** Splits "orders@host-1:4711 http-nio-8080-exec-1". Another process may have handed the lock to another thread since. */
function holderParts(lock) {
    const [process, ...thread] = visible(lock.holder ?? '').split(' ');
    return {process, thread: lock.heldHere ? thread.join(' ') : ''};
}

function holderUnlessKnown(lock) {
    return lock.isFree ? 'Not held' : 'Holder unknown';
}

/** A store knows which processes wait, and a process which of its calls wait. Each waiting process has at least one call. */
function waitersOf(lock) {
    return Math.max(lock.waiters ?? 0, lock.localWaiters ?? 0);
}

/** Calls that wait for another call of their own process are known only there. */
function areWaitersKnown(lock) {
    return Boolean(lock.heldHere);
}

function areProcessesCounted(lock) {
    return lock.isOfStore && lock.waiters >= (lock.localWaiters ?? 0);
}

function waiting(lock) {
    return areProcessesCounted(lock) ? count(lock.waiters, 'process waiting', 'processes waiting')
        : count(waitersOf(lock), 'call waiting', 'calls waiting');
}

function waitersText(lock) {
    return waitersOf(lock) ? waiting(lock).replace(/ waiting$/, '') : areWaitersKnown(lock) ? 'none' : 'none known';
}

function localWaitersText(lock) {
    return !lock.longestWait ? ''
        : `${areProcessesCounted(lock) ? `${count(lock.localWaiters, 'call')} ` : ''}in this process, for up to ${spoken(seconds(lock.longestWait))}`;
}

/** Reads one lock by its listed path. The key is sent as a parameter: Spring Security's firewall rejects most escapes in a path. */
export async function readLock(store, path) {
    const [name, escapedKey = ''] = path.split('/');
    const key = escapedKey.replaceAll('%25', '%');
    const lock = await ask(lockAddress(name), {store, key});
    if (lock.key !== key) { // this lock is free, and the endpoint has found another one by reading the key as plain text
        throw new Refusal(404, refusalText(404));
    }
    return lock;
}

function lockAddress(name) {
    return `${settings.endpoints.locks.path}/${encodeURIComponent(name)}`;
}

function lockRow(process, hasSeveralStores) {
    const link = element('a');
    const name = element('span', {class: 'name'});
    const key = element('bdi', {class: 'key'});
    link.append(name, ' ', key);
    const holder = processCell('Held by', process);
    const time = element('td', {'data-label': 'Since', class: 'number'});
    const lease = leaseBar();
    const waiters = element('span');
    const callsHere = element('span', {class: 'thread'});
    const token = element('td', {'data-label': 'Token', class: 'token'});
    const store = element('span', {class: 'thread', hidden: !hasSeveralStores});
    const row = element('tr', {},
        element('th', {scope: 'row'}, link, store),
        holder.element,
        time,
        element('td', {'data-label': 'Lease'}, lease.element),
        element('td', {'data-label': 'Waiting'}, waiters, callsHere),
        token);
    let shown;
    return {
        element: row,
        update(lock) {
            shown = lock;
            link.setAttribute('href', `#locks/${encodeURIComponent(lock.store)}/${lock.path}`);
            write(name, lock.name);
            write(key, keyText(lock));
            write(store, visible(lock.store));
            holder.show(lock, holderUnlessKnown(lock));
            const waits = waitersOf(lock) > 0;
            waiters.className = waits ? 'pill warning' : 'nothing';
            write(waiters, waitersText(lock));
            write(callsHere, localWaitersText(lock));
            write(token, lock.token === undefined ? '' : String(lock.token));
            this.tick();
        },
        tick() {
            write(time, shown.since ? `${spoken(secondsSince(shown.since))} ago` : '');
            lease.show(shown);
        }
    };
}

/** What is left of a lease. One that runs down belongs to a process that stands still or is gone, or to a job that is done and keeps it. */
function leaseBar() {
    const bar = element('span', {class: 'left'});
    const text = element('span', {class: 'number'});
    const warning = element('span', {class: 'thread'}, 'not renewed');
    const whole = element('div', {}, element('span', {class: 'lease'}, element('span', {class: 'bar', 'aria-hidden': 'true'}, bar), text), warning);
    return {
        element: whole,
        show(lock) {
            whole.hidden = lock.leaseEnds === undefined;
            const left = Math.max(0, (lock.leaseEnds ?? 0) - performance.now() / 1000);
            const share = left / (lock.fullLease || 1);
            bar.style.width = `${Math.min(100, Math.round(share * 100))}%`;
            whole.classList.toggle('low', Boolean(lock.isRunningDown));
            warning.hidden = !lock.isRunningDown;
            write(text, `${spoken(left)} left`);
        }
    };
}

/** A process with a mark if it is the one that answers, and the thread below. */
export function processCell(label, process) {
    const name = element('bdi', {class: 'process'});
    const own = element('span', {class: 'tag'}, 'this process');
    const more = element('span', {class: 'thread'});
    return {
        element: element('td', {'data-label': label}, element('span', {class: 'holder'}, name, ' ', own), more),
        show(lock, otherwise) {
            const parts = holderParts(lock);
            write(name, parts.process || otherwise);
            name.classList.toggle('nothing', !parts.process);
            own.hidden = parts.process !== process;
            write(more, lock.holders > 1 ? `and ${count(lock.holders - 1, 'other reader')}` : parts.thread);
        }
    };
}

locks.detail = async rest => {
    const slash = rest.indexOf('/');
    const store = decodeURIComponent(rest.slice(0, slash));
    const path = rest.slice(slash + 1);
    const history = await ask(settings.endpoints.locks.path, {scope: 'recent', store, lock: path});
    const line = timeLine(history.recent?.[0]?.grants ?? [], history.process);
    let lock;
    try {
        lock = await readLock(store, path);
    } catch (refusal) {
        const name = visible(unescaped(unescaped(path)));
        return {title: name, parts: [notice(refusal.status === 404 ? 'This lock is not held.' : refusal.message), line]};
    }
    lock.isOfStore = true;
    const holder = holderParts(lock);
    return {title: lockTitle(lock), parts: [
        facts([
            ['Held by', holder.process],
            ['Thread', holder.thread],
            [lock.heldHere ? 'Since' : 'In that process since', `${timeOfDay(lock.since)}, for ${spoken(secondsSince(lock.since))}`],
            ['Lease', `${spoken(seconds(lock.leaseLeft))} left`],
            ['Mode', lock.mode === 'read' ? `shared by ${count(lock.holders, 'reader')}` : 'exclusive'],
            ['Waiting', [waitersText(lock), localWaitersText(lock)].filter(text => text).join('; ')],
            ['Token', String(lock.token)],
            ['Store', visible(lock.store)]
        ]),
        line,
        actionPart('locks', 'Force release \u2026', 'To enable forced release, set management.endpoint.locks.access=unrestricted.')
    ], act: () => releaseByForce(lock)};
};

/** The last grants as bars between the first of them and now, and in words. */
function timeLine(grants, process) {
    const about = `Only grants to ${visible(process)} are recorded here.`;
    if (!grants.length) {
        return element('section', {class: 'past'}, element('h3', {}, 'Recent grants'),
            element('p', {class: 'hint'}, `None. ${about}`));
    }
    const begin = Date.parse(grants[0].since);
    const whole = Math.max(1, clock.now() - begin);
    const times = grants.map(grant => ({...grant, millis: grant.held ? seconds(grant.held) * 1000 : clock.now() - Date.parse(grant.since)}));
    const held = times.reduce((sum, grant) => sum + grant.millis, 0);
    const bars = times.map(grant => {
        const bar = element('span', {class: grant.lost ? 'lost' : grant.held ? '' : 'now',
            title: `${timeOfDay(grant.since)}, ${spoken(grant.millis / 1000)}${grant.lost ? ', lost' : ''}`});
        bar.style.left = `${(Date.parse(grant.since) - begin) / whole * 100}%`;
        bar.style.width = `${grant.millis / whole * 100}%`;
        return bar;
    });
    const lost = times.filter(grant => grant.lost).length;
    return element('section', {class: 'past'}, element('h3', {}, 'Recent grants'),
        element('div', {class: 'line-of-time', 'aria-hidden': 'true'}, bars),
        element('div', {class: 'ends', 'aria-hidden': 'true'}, element('span', {}, timeOfDay(grants[0].since)), element('span', {}, 'now')),
        element('p', {}, `${count(grants.length, 'grant')} in ${spoken(whole / 1000)}, ${rounded(held / grants.length / 1000)} each on average`
            + `${lost ? `, ${lost} lost` : ''}. Held here for ${Math.min(100, Math.round(held / whole * 100))} % of that time.`),
        element('p', {class: 'hint'}, about));
}

function releaseByForce(lock) {
    const holder = holderParts(lock);
    askForReason({
        title: `Release ${lockTitle(lock)}`,
        consequences: [
            `${holder.process} loses the lock immediately. Once it detects the loss, its transaction cannot commit.`,
            'Work that is not protected by a fencing token can continue, so two processes may run at the same time.',
            lock.waiters ? `${lock.waiters > 1 ? `The next of ${lock.waiters} waiting processes` : 'The waiting process'} acquires the lock.`
                : lock.localWaiters ? 'Calls in this process are waiting for the lock.'
                    : areWaitersKnown(lock) ? 'The lock has no waiters.' : 'It is unknown whether other calls of that process are waiting.',
            lock.heldHere ? 'If the lock has passed to another holder in the meantime, it is not released.'
                : 'This revokes whichever thread of that process holds the lock, even one that has received it in the meantime.'
        ],
        button: 'Release lock',
        act: reason => ask(lockAddress(lock.name), {store: lock.store, key: lock.key, token: lock.heldHere ? lock.token : lock.lastToken, reason}, changeWith('DELETE')),
        told: answer => ({
            released: 'The lock was released.',
            'not-held': 'The lock was not released: its holder has changed.',
            unknown: 'The outcome is unknown: the store did not respond. Check the lock again.'
        })[answer.outcome]
    });
}
