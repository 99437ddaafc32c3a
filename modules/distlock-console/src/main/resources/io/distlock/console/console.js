/*
 * The page of the endpoint "distlock". It asks the Actuator endpoints for JSON and shows it; there is no other state than what is on
 * the page. Read from the end: start() at the bottom, then the views, each of which loads and shows one kind of thing.
 *
 * Whatever comes from the application is only ever shown as text. Elements are made by element(), never from markup.
 */

const INTERVAL_MILLIS = 2000; // between two questions; longer where the answers take long
const LONGEST_INTERVAL_MILLIS = 30000;
const ANSWER_MILLIS = 15000;
const ROWS = 100; // that are shown at once
const OUTCOME_ROWS = 20;
const PAGE_SIZE = 1000; // of a store's list of locks, as many as the endpoint gives
const LISTING_REQUESTS = 4; // per store and refresh; the endpoint limits the work of each
const TRANSACTIONS_MAX = 1000;
const TYPING_MILLIS = 300;
const LEASE_TOLERANCE_SECONDS = 3; // a listed lease was read some time before the response arrives
const REASON_LENGTH_MAX = 500;

// ---- asking the application

const folder = new URL('.', import.meta.url); // the address of this file without its name

/** An answer that is not the one that was hoped for. */
class Refusal extends Error {
    constructor(status, message) {
        super(message);
        this.status = status;
    }
}

/** What an endpoint answers. An answer without JSON is a refusal. */
async function ask(address, query = {}, options = {}) {
    const url = new URL(address, folder);
    for (const [name, value] of Object.entries(query)) {
        if (value !== undefined && value !== '') {
            url.searchParams.set(name, value);
        }
    }
    const response = await fetch(url, {
        cache: 'no-store',
        signal: AbortSignal.timeout(ANSWER_MILLIS),
        ...options,
        headers: {Accept: 'application/json', ...options.headers}
    });
    clock.adjust(response.headers.get('Date'));
    if (response.status === 204) {
        return null;
    }
    const isJson = (response.headers.get('Content-Type') ?? '').includes('json');
    if (response.redirected && !isJson) {
        throw new Refusal(401, 'Your session has expired. Reload the page to log in.');
    }
    // tokens have up to 63 bits, more than a number of JavaScript: they stay text
    const body = isJson ? JSON.parse((await response.text()).replace(/"(token|lastToken)":(\d+)/g, '"$1":"$2"')) : null;
    if (!response.ok && !(body && body.outcome)) {
        throw new Refusal(response.status, body?.message ?? refusalText(response.status));
    }
    return body;
}

function refusalText(status) {
    const texts = {
        401: 'Your session has expired. Reload the page to log in.',
        403: 'You do not have permission for this action.',
        404: 'The item no longer exists.',
        503: 'The store or decision log is unavailable.'
    };
    return texts[status] ?? `The application responded with status ${status}.`;
}

/** Whether this page may change anything, and the header that changes carry. Found out once, by a change that does nothing. */
const changes = {
    refusal: '',
    headers: {},

    async findOut() {
        if (!Object.values(settings.endpoints).some(endpoint => endpoint.canChange)) {
            return;
        }
        const cookie = document.cookie.match(/(?:^|; )XSRF-TOKEN=([^;]+)/);
        const endpoint = new URL(folder.pathname.slice(0, -1), folder);
        const candidates = [];
        if (settings.csrf) {
            candidates.push({[settings.csrf.header]: settings.csrf.token});
        }
        if (cookie) {
            candidates.push({'X-XSRF-TOKEN': decodeURIComponent(cookie[1])});
        }
        for (const headers of candidates.length ? candidates : [{}]) {
            const answer = await fetch(endpoint, {method: 'POST', headers, redirect: 'manual'});
            if (answer.ok || answer.status === 405) { // 405: this endpoint may only read, but security has let the change through
                this.headers = headers;
                return;
            }
        }
        this.refusal = candidates.length
            ? 'The console is read-only: you do not have permission to make changes.'
            : 'The console is read-only: the application rejects changes, and no CSRF token is available.';
    },

    areAllowed(endpoint) {
        return settings.endpoints[endpoint]?.canChange && !this.refusal;
    }
};

/** The application's clock, as its instants are shown against it: that of a phone can be minutes off. */
const clock = {
    aheadMillis: 0,

    adjust(date) {
        const ahead = Date.parse(date ?? '') - Date.now();
        this.aheadMillis = Math.abs(ahead) > 2000 ? ahead : 0; // the header has whole seconds
    },

    now() {
        return Date.now() + this.aheadMillis;
    }
};

// ---- words

/** Text as it may be shown: characters that nobody sees, or that turn the text around, become visible. */
function visible(text) {
    return String(text).replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, character =>
        `\u2039U+${character.codePointAt(0).toString(16).toUpperCase().padStart(4, '0')}\u203a`);
}

/** Text with percent-escapes as it was. A key that was cut may end within a character, which decodeURIComponent refuses. */
function unescaped(text) {
    if (!text.includes('%')) {
        return text;
    }
    const bytes = text.replace(/%([0-9A-F]{2})/gi, (escape, hex) => String.fromCharCode(parseInt(hex, 16)));
    return new TextDecoder().decode(Uint8Array.from(bytes, byte => byte.charCodeAt(0)));
}

function count(number, one, many = `${one}s`) {
    return `${number.toLocaleString('en')} ${number === 1 ? one : many}`;
}

/** Seconds of an ISO duration such as PT1M2.5S; null if there is none. */
function seconds(duration) {
    if (duration === undefined || duration === null) {
        return null;
    }
    if (typeof duration === 'number') {
        return duration;
    }
    const [, sign, days, hours, minutes, rest] =
        duration.match(/^(-?)P(?:(\d+)D)?(?:T(?:(-?\d+)H)?(?:(-?\d+)M)?(?:(-?[\d.]+)S)?)?$/) ?? [];
    const sum = Number(days ?? 0) * 86400 + Number(hours ?? 0) * 3600 + Number(minutes ?? 0) * 60 + Number(rest ?? 0);
    return sign ? -sum : sum;
}

function secondsSince(instant) {
    return Math.max(0, (clock.now() - Date.parse(instant)) / 1000);
}

/** A time as people say it: 7 ms, 0.4 s, 12 s, 3 min 5 s, 2 h 14 min, 3 d 4 h. */
function spoken(time) {
    const whole = Math.floor(time);
    if (time > 0 && time < 0.1) {
        return `${Math.ceil(time * 1000)} ms`;
    }
    if (time < 1) {
        return `${Math.max(0, time).toFixed(1)} s`;
    }
    if (whole < 60) {
        return `${whole} s`;
    }
    const [large, largeName, small, smallName] = whole < 3600 ? [whole / 60, 'min', whole % 60, 's']
        : whole < 86400 ? [whole / 3600, 'h', whole / 60 % 60, 'min']
        : [whole / 86400, 'd', whole / 3600 % 24, 'h'];
    return `${Math.floor(large)} ${largeName}${Math.floor(small) ? ` ${Math.floor(small)} ${smallName}` : ''}`;
}

function timeOfDay(instant) {
    const moment = new Date(instant);
    const sameDay = moment.toDateString() === new Date().toDateString();
    return sameDay ? moment.toLocaleTimeString() : moment.toLocaleString();
}

// ---- elements

/** An element with attributes and children; strings among them become text. Functions are listeners, as in {onclick: ...}. */
function element(tag, attributes = {}, ...children) {
    const made = document.createElement(tag);
    for (const [name, value] of Object.entries(attributes)) {
        if (typeof value === 'function') {
            made.addEventListener(name.slice(2), value);
        } else if (value === true) {
            made.setAttribute(name, '');
        } else if (value !== false && value !== undefined && value !== null) {
            made.setAttribute(name, value);
        }
    }
    made.append(...children.flat().filter(child => child !== null && child !== undefined && child !== ''));
    return made;
}

/** Changes a text only if it is another one: what somebody has marked stays marked. */
function write(node, text) {
    if (node.textContent !== text) {
        node.textContent = text;
    }
}

/**
 * Shows items below a parent, one element each. An item that was there before keeps its element, and with it the focus.
 *
 * @param create makes {element, update(item)} for a new item
 */
function showItems(parent, items, keyOf, create) {
    const before = parent.shown ?? new Map();
    const focused = document.activeElement;
    const shown = new Map();
    let place = parent.firstElementChild;
    for (const item of items) {
        const part = before.get(keyOf(item)) ?? create(item);
        part.update(item);
        shown.set(keyOf(item), part);
        if (part.element === place) {
            place = place.nextElementSibling;
        } else {
            parent.insertBefore(part.element, place);
        }
    }
    for (const [key, part] of before) {
        if (shown.get(key) !== part) {
            part.element.remove();
        }
    }
    parent.shown = shown;
    if (focused !== document.activeElement && parent.contains(focused)) {
        focused.focus({preventScroll: true});
    }
}

/** Makes an element look like a fresh one. Where both are alike the old one stays, with its listeners, its focus and what is marked in it. */
function renew(old, fresh) {
    if (old.nodeName !== fresh.nodeName || old.childNodes.length !== fresh.childNodes.length) {
        old.replaceWith(fresh);
        return;
    }
    if (old.nodeType === Node.TEXT_NODE) {
        write(old, fresh.textContent);
        return;
    }
    for (const {name, value} of fresh.attributes) {
        if (name !== 'style' && old.getAttribute(name) !== value) {
            old.setAttribute(name, value);
        }
    }
    if (old.style.cssText !== fresh.style.cssText) {
        old.style.cssText = fresh.style.cssText;
    }
    const parts = [...fresh.childNodes]; // those that are taken over leave their parent
    [...old.childNodes].forEach((child, index) => renew(child, parts[index]));
}

function notice(text, kind = '') {
    return element('p', {class: `notice ${kind}`}, text);
}

/** What is shown instead of a table without rows. */
function emptyState(title, ...advice) {
    return element('div', {class: 'empty'}, element('h2', {}, title), advice.map(line => element('p', {}, line)));
}

/** A list of names and values; what has no value is left out. */
function facts(pairs) {
    return element('dl', {class: 'facts'}, pairs
        .filter(([, value]) => value !== undefined && value !== null && value !== '')
        .map(([name, value]) => element('div', {}, element('dt', {}, name), element('dd', {}, value))));
}

function moreButton(shown, all, onclick) {
    return all <= shown ? null : element('p', {class: 'more'},
        `${shown.toLocaleString('en')} of ${all.toLocaleString('en')} are shown. `,
        element('button', {type: 'button', onclick}, `Show ${Math.min(ROWS, all - shown)} more`));
}

/** Sets the filter of a view, and reloads it after a pause in typing. */
function searchField(view, placeholder, label) {
    return element('label', {class: 'search'}, element('span', {class: 'unseen'}, label), element('input', {
        type: 'search', id: 'filter', placeholder, autocomplete: 'off', spellcheck: 'false', value: view.filter,
        oninput: event => {
            view.filter = event.target.value;
            view.rows = ROWS;
            clearTimeout(view.typing);
            view.typing = setTimeout(() => poll.now(), TYPING_MILLIS);
        }
    }));
}

// ---- locks

const locks = {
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
        for (const store of scope === 'local' ? [] : here.stores ?? ['']) {
            try {
                isMore = await this.loadStore({store, filter}, listed, isSuperseded) || isMore;
            } catch (refusal) {
                const problem = refusal.status === 400 ? 'cannot list the locks of all processes.'
                    : refusal.status === 503 ? 'is unavailable.' : `could not be queried: ${refusal.message}`;
                notes.push(`${store ? `Store \u201c${visible(store)}\u201d` : 'The store'} ${problem} Locks of other processes may be missing.`);
            }
        }
        if (scope !== 'local' && here.stores?.length === 0) {
            notes.push('This process has not used a lock store yet, so no store was queried.');
        }
        for (const lock of local.filter(lock => listed.has(keyOfLock(lock)))) {
            listed.get(keyOfLock(lock)).callsHere = lock.waiters;
        }
        const unlisted = local.filter(lock => !listed.has(keyOfLock(lock)) && (scope === 'local' || lock.state !== 'free' || lock.waiters));
        const all = [...listed.values(), ...await this.withHolders(unlisted)];
        if (isSuperseded()) {
            return;
        }
        this.judgeLeases(all);
        all.sort((one, other) => waitersOf(other) - waitersOf(one) || ((one.since ?? '') < (other.since ?? '') ? -1 : 1));
        this.data = {all, scope, filter, notes, isMore, isPartial: isMore || notes.length > 0,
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
            const grant = `${keyOfLock(lock)} ${lock.token} ${lock.holder}`;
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
        this.notes.replaceChildren(...notes.map(text => notice(text, 'warning')));
        if (isMore) {
            this.notes.append(notice(['Only part of the store was searched. Locks of other processes may be missing. ',
                element('button', {type: 'button', onclick: () => {
                    this.pages *= 2;
                    poll.now();
                }}, 'Search further')], 'warning'));
        }
        const shown = all.slice(0, this.rows);
        showItems(this.body, shown, keyOfLock, () => lockRow(process, hasSeveralStores));
        this.table.hidden = shown.length === 0;
        this.rest.replaceChildren(...[
            all.length ? null : this.emptyState(),
            moreButton(shown.length, all.length, () => {
                this.rows += ROWS;
                this.show();
            })
        ].filter(part => part));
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
            write(this.headline, !first ? 'Locks' : isPartial ? `At least ${total}` : `${total}, no waiters`);
            write(this.subline, '');
            return;
        }
        write(this.headline, `${waiting(first)} for ${lockTitle(first)}`);
        const holder = !first.holder ? `${holderUnlessKnown(first)}.`
            : first.isRunningDown ? `${holderParts(first).process} is not renewing its lease. The process may be paused or stopped, or the lock is kept for its minimum hold time. It becomes available when the lease expires.`
                : `Held by ${holderParts(first).process} for ${spoken(secondsSince(first.since))}.`;
        write(this.subline, `${holder} ${contended > 1 ? `${count(contended - 1, 'other listed lock has', 'other listed locks have')} waiters.`
            : isPartial || filter ? '' : 'No other lock has waiters.'}`);
    },

    tick() {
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

/** "orders@host-1:4711 http-nio-8080-exec-1" in its parts. */
function holderParts(lock) {
    const [process, ...thread] = visible(lock.holder ?? '').split(' ');
    return {process, thread: thread.join(' ')};
}

function holderUnlessKnown(lock) {
    return lock.isFree ? 'Not held' : 'Holder unknown';
}

/** A store knows which processes wait, a process which of its calls: those that wait for another call of it are not known to the store. */
function waitersOf(lock) {
    return lock.waiters || lock.callsHere || 0;
}

function waiting(lock) {
    return lock.isOfStore && lock.waiters ? count(lock.waiters, 'process waiting', 'processes waiting')
        : count(waitersOf(lock), 'call waiting', 'calls waiting');
}

/** Reads one lock by its listed path. The key is sent as a parameter: Spring Security's firewall rejects most escapes in a path. */
async function readLock(store, path) {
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
            write(waiters, waits ? waiting(lock).replace(/ waiting$/, '') : 'none');
            write(callsHere, !lock.callsHere ? '' : lock.waiters ? `${count(lock.callsHere, 'call')} in this process` : 'in this process');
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

// ---- transactions

const NEEDS_A_PERSON = 5;

/** What a transaction is at, in plain words; the most urgent first. */
function situation(transaction) {
    const decision = transaction.decision;
    const open = openBranches(transaction);
    const failing = open.find(branch => branch.lastError);
    const names = placesOf(open);
    if (decision?.heuristics.length) {
        return {urgency: NEEDS_A_PERSON, label: 'Heuristic outcome', text: `${decision.heuristics.map(placeOf).join(', ')} completed independently of the decision. Check the data for inconsistencies.`};
    }
    if (transaction.doubt || transaction.state === 'unsure') {
        return {urgency: 4, label: 'Outcome unknown', text: 'The transaction may have committed: the decision log has not responded.'};
    }
    if (transaction.waitingFor) {
        const {service, advice} = transaction.waitingFor;
        return {urgency: 3, label: 'In doubt', text: `${service ? `Waiting for service ${visible(service)}. ` : ''}${plain(advice)}`};
    }
    if (!decision && transaction.state === 'in-doubt') {
        const text = `${names} ${open.length === 1 ? 'is' : 'are'} prepared and waiting for the coordinator's decision.`;
        return ageOf(transaction) > 10 ? {urgency: 3, label: 'In doubt', text} : {urgency: 0, label: 'Prepared', text};
    }
    if (open.length && open.every(isSending)) {
        return failing ? {urgency: 3, label: 'Undelivered', text: `Committed, but messages are not delivered: ${plain(failing.lastError)}`}
            : {urgency: ageOf(transaction) > 30 ? 2 : 0, label: 'Sending', text: 'Committed; messages are waiting for the broker.'};
    }
    if (failing) {
        const text = `${placeOf(failing)} has not confirmed the ${isCommit(transaction) ? 'commit' : 'rollback'}: ${plain(failing.lastError)}`;
        // A call that failed without a vote has usually not reached its service.
        const isFailedCall = !isCommit(transaction) && open.every(branch => branch.target && !branch.holdsLocks);
        return isFailedCall ? {urgency: 1, label: 'Rolling back', text} : {urgency: 3, label: 'Stuck', text};
    }
    if (decision && transaction.state === 'active') {
        return {urgency: 0, label: 'Aborted', text: 'The method is still running; its caller will get an exception.'};
    }
    if (decision) {
        return {urgency: secondsSince(decision.recordedAt) > 30 ? 2 : 1,
            label: isCommit(transaction) ? 'Committing' : 'Rolling back',
            text: open.length ? `Decided; ${names} ${open.length === 1 ? 'has' : 'have'} not confirmed it yet.` : 'Completed. The decision record will be removed.'};
    }
    const texts = {
        active: ['Active', 'The method is still running.'],
        preparing: ['Preparing', `Waiting for votes from ${names}.`],
        deciding: ['Deciding', 'All branches are prepared; the decision is being written.'],
        'committing-alone': ['Committing', 'Its only branch is committing.'],
        committing: ['Committing', `Sending the commit to ${names}.`],
        'rolling-back': ['Rolling back', transaction.rollbackCause ? visible(transaction.rollbackCause) : 'The branches are rolling back.']
    };
    const [label, text] = texts[transaction.state] ?? [transaction.state, ''];
    return {urgency: (seconds(transaction.age) ?? 0) > 30 ? 2 : 0, label, text};
}

function transactionTitle(transaction) {
    if (transaction.waitingFor?.service) {
        return `Transaction of service ${visible(transaction.waitingFor.service)}`;
    }
    const unnamed = transaction.state === 'sending' ? 'Committed transaction'
        : transaction.local ? 'Transaction of this process' : 'Transaction from another process';
    return withKey(transaction.name ?? unnamed, transaction.businessKey);
}

function withKey(name, businessKey) {
    return visible(businessKey ? `${name} \u00b7 ${businessKey}` : name);
}

function openBranches(transaction) {
    return transaction.branches.filter(branch => branch.state !== 'ended' && !branch.placeholder);
}

function holdsLocks(transaction) {
    return transaction.branches.some(branch => branch.holdsLocks);
}

/** Transactions with the same value have the same cause. Error texts differ in their IDs, times and attempts. */
function causeOf(transaction) {
    const {urgency, label, text} = transaction.situation;
    const branch = openBranches(transaction).find(open => open.lastError);
    if (urgency === NEEDS_A_PERSON || !(branch || transaction.waitingFor)) {
        return transaction.id;
    }
    return JSON.stringify([label, holdsLocks(transaction), branch ? placeOf(branch) : transaction.waitingFor.service, text.replace(/\S*\d\S*/g, '')]);
}

/** Returns the first transaction of each cause with the number of the others. The others follow it only if their cause is expanded. */
function grouped(all, expanded) {
    const groups = new Map();
    for (const transaction of all) {
        const cause = causeOf(transaction);
        (groups.get(cause) ?? groups.set(cause, []).get(cause)).push(transaction);
    }
    return [...groups].flatMap(([cause, [first, ...others]]) => {
        const isExpanded = expanded.has(cause);
        return [{...first, group: {cause, others: others.length, isExpanded}}, ...isExpanded ? others : []];
    });
}

function isSending(branch) {
    return branch.state === 'sending';
}

function isCommit(transaction) {
    return transaction.decision ? transaction.decision.outcome === 'commit'
        : transaction.state.startsWith('committing') || transaction.state === 'sending';
}

/** An error without the names of classes and lines, and with times as people say them. The whole text is in the detail. */
function plain(error) {
    return visible(error)
        .replace(/^(?:[\w$]+\.)+[\w$]+: /, '')
        .replace(/, at [\w.$]+\([\w.$:]+\)$/, '')
        .replace(/\bPT[\d.HMS]+/g, duration => spoken(seconds(duration) ?? 0));
}

/** Where a branch is: the other service, or the participant in this one. */
function placeOf(branch) {
    return visible(branch.target ?? branch.participant);
}

function placesOf(branches) {
    return [...new Set(branches.map(placeOf))].join(', ');
}

function needsAttention(transaction) {
    return transaction.situation.urgency > 1;
}

/** Among the transactions that need attention, those that block other requests come first. */
function byPriority(one, other) {
    const blocks = transaction => needsAttention(transaction) && holdsLocks(transaction);
    return blocks(other) - blocks(one) || other.situation.urgency - one.situation.urgency || ageOf(other) - ageOf(one);
}

const transactions = {
    id: 'transactions',
    title: 'Transactions',
    isWatched: true,
    filter: '',
    rows: ROWS,
    outcomeRows: OUTCOME_ROWS,
    expanded: new Set(), // of causes

    async load(isSuperseded = () => false) {
        const filter = this === current ? this.filter.trim() : ''; // the badge of a hidden view counts all transactions
        const answer = await ask(settings.endpoints.transactions.path, {limit: TRANSACTIONS_MAX, filter});
        if (isSuperseded()) {
            return;
        }
        const all = answer.transactions.map(transaction => ({...transaction, situation: situation(transaction)}));
        all.sort(byPriority);
        const notes = errorNotes(answer.errors);
        if (all.length >= TRANSACTIONS_MAX || answer.partial && !notes.length) {
            notes.push('The listing limit was reached. There may be more open transactions.');
        }
        this.data = {all, notes, filter, recent: answer.recent ?? [], hasErrors: errorNotes(answer.errors).length > 0};
    },

    badge() {
        const urgent = this.data.all.filter(needsAttention).length;
        return {text: (urgent || this.data.all.length).toLocaleString('en') + (this.data.notes.length ? '+' : ''), isUrgent: urgent > 0 || this.data.hasErrors};
    },

    create(place) {
        this.headline = element('h1');
        this.subline = element('p', {class: 'subline'});
        this.notes = element('div');
        this.list = element('ul', {class: 'transactions'});
        this.rest = element('div');
        this.outcomes = element('ul', {class: 'outcomes'});
        this.outcomesRest = element('div');
        place.replaceChildren(
            element('div', {class: 'title'}, this.headline, this.subline),
            element('div', {class: 'tools'}, searchField(this, 'Business key, ID, service or cause', 'Search transactions and recent outcomes')),
            this.notes, this.list, this.rest,
            element('section', {class: 'recent'}, element('h2', {}, 'Recent outcomes'), this.outcomes, this.outcomesRest));
    },

    show() {
        const {all, notes, filter} = this.data;
        const urgent = all.filter(needsAttention).length;
        write(this.headline, urgent ? `${count(urgent, 'transaction needs attention', 'transactions need attention')}`
            : all.length ? `${count(all.length, 'transaction')} in progress` : 'Transactions');
        write(this.subline, !urgent ? '' : all.some(transaction => transaction.situation.urgency === NEEDS_A_PERSON) ? 'A heuristic outcome requires a manual check of the data. Recovery retries the other transactions.'
            : all[0].waitingFor ? all[0].situation.text
            : 'Recovery retries unfinished branches automatically.');
        this.notes.replaceChildren(...notes.map(text => notice(text, 'warning')));
        const listed = grouped(all, this.expanded);
        showItems(this.list, listed.slice(0, this.rows), transaction => transaction.id, transactionItem);
        this.rest.replaceChildren(...[
            all.length ? null : notes.length ? emptyState('The list is incomplete', 'There may be open transactions that are not listed.')
                : filter ? element('p', {class: 'hint'}, `No open transaction matches \u201c${visible(filter)}\u201d.`)
                : emptyState('No open transactions', 'A transaction appears here until all its branches have completed.'),
            moreButton(Math.min(this.rows, listed.length), listed.length, () => {
                this.rows += ROWS;
                this.show();
            })
        ].filter(part => part));
        this.showOutcomes();
    },

    showOutcomes() {
        const {recent, filter} = this.data;
        const shown = [...new Map(recent.slice(0, this.outcomeRows).map(outcome => [JSON.stringify(outcome), outcome]))];
        showItems(this.outcomes, shown, ([key]) => key, ([, outcome]) => ({element: element('li', {}, outcomeParts(outcome)), update() {}}));
        this.outcomesRest.replaceChildren(...[
            moreButton(Math.min(this.outcomeRows, recent.length), recent.length, () => {
                this.outcomeRows += ROWS;
                this.showOutcomes();
            }),
            element('p', {class: 'hint'}, `${recent.length ? '' : filter ? 'None matches. ' : 'None. '}${OUTCOMES_HINT}`)
        ].filter(part => part));
    },

    toggle(cause) {
        if (!this.expanded.delete(cause)) {
            this.expanded.add(cause);
        }
        this.show();
    },

    tick() {}
};

function errorNotes(errors = {}) {
    return Object.entries(errors).map(([name, error]) => `${visible(name)} could not be queried: ${visible(error)}`);
}

function ageOf(transaction) {
    const ages = transaction.branches.map(branch => seconds(branch.preparedFor) ?? 0);
    return Math.max(seconds(transaction.age) ?? 0, ...ages,
        transaction.decision ? secondsSince(transaction.decision.recordedAt) : 0);
}

function transactionItem() {
    const link = element('a', {class: 'name'});
    const label = element('span');
    const id = element('span', {class: 'id'});
    const text = element('p');
    const age = element('span', {class: 'number'});
    const locked = element('span', {class: 'tag'}, 'may hold row locks');
    let group;
    const others = element('button', {type: 'button', onclick: () => transactions.toggle(group.cause)});
    return {
        element: element('li', {}, element('div', {class: 'line'}, label, link, locked, id, age), text, others),
        update(transaction) {
            group = transaction.group;
            others.hidden = !group?.others;
            if (group?.others) {
                write(others, `${group.isExpanded ? 'Hide' : 'Show'} ${group.others.toLocaleString('en')} more with this cause`);
                others.setAttribute('aria-expanded', String(group.isExpanded));
            }
            locked.hidden = !needsAttention(transaction) || !holdsLocks(transaction);
            const at = transaction.situation;
            link.setAttribute('href', `#transactions/${transaction.id}`);
            write(link, transactionTitle(transaction));
            write(id, transaction.id);
            write(label, at.label);
            label.className = `pill ${urgencyClass(at.urgency)}`;
            write(text, at.text);
            write(age, `for ${spoken(ageOf(transaction))}`);
        }
    };
}

const OUTCOMES_HINT = 'This instance keeps its latest rollbacks and doubtful outcomes in memory, and no ordinary commits. '
    + 'For other instances and earlier outcomes, search the logs.';

const OUTCOME_LABELS = {
    'rolled-back': ['Rolled back', ''],
    'not-started': ['Not started', 'warning'],
    'in-doubt': ['Outcome unknown', 'bad'],
    mixed: ['Heuristic outcome', 'bad'],
    committed: ['Committed after doubt', 'good']
};

function outcomeParts(outcome) {
    const [label, kind] = OUTCOME_LABELS[outcome.outcome] ?? [outcome.outcome, ''];
    return [
        element('div', {class: 'line'},
            element('span', {class: `pill ${kind}`}, label),
            element('bdi', {class: 'name'}, withKey(outcome.name, outcome.businessKey)),
            element('span', {class: 'id'}, outcome.id),
            element('span', {class: 'number'}, timeOfDay(outcome.at))),
        element('p', {}, element('strong', {}, `${visible(outcome.service)}, ${visible(outcome.handler)}: `), plain(outcome.cause)),
        outcome.traceId ? element('p', {class: 'id'}, `Trace ID ${visible(outcome.traceId)}`) : null
    ];
}

function urgencyClass(urgency) {
    return urgency > 2 ? 'bad' : urgency === 2 ? 'warning' : '';
}

/** The initiator's own database, and one branch for each call. */
function shownBranches(transaction) {
    return [transaction.localBranch, ...transaction.branches].filter(branch => branch && !branch.placeholder);
}

/** Both phases of a transaction, a line for each branch, with the decision between them. */
function phases(transaction) {
    const branches = shownBranches(transaction);
    const commits = isCommit(transaction);
    const rollsBack = transaction.decision?.outcome === 'abort' || transaction.state === 'rolling-back';
    const decided = commits || rollsBack;
    const decision = () => [
        element('strong', {class: decided ? (commits ? 'good' : 'bad') : 'nothing'}, commits ? 'COMMIT' : rollsBack ? 'ABORT' : 'pending'), ' ',
        transaction.decision ? element('span', {}, `by ${visible(transaction.decision.writer)} at ${timeOfDay(transaction.decision.recordedAt)}`) : null];
    return element('table', {class: 'phases'},
        element('caption', {}, 'Decision: ', decision()), // on a phone, which has no room for its column
        element('thead', {}, element('tr', {},
            ['Branch', '1. Prepare', 'Decision', decided ? `2. ${commits ? 'Commit' : 'Roll back'}` : '2. Commit or roll back']
                .map(name => element('th', {scope: 'col'}, name)))),
        element('tbody', {}, branches.map((branch, index) => element('tr', {},
            element('th', {scope: 'row'}, element('bdi', {}, placeOf(branch)),
                element('span', {class: 'thread'}, branch.target ? visible(branch.handler ?? 'another service')
                    : branch.database ? 'database of this service' : 'this service')),
            element('td', {'data-label': 'Prepare'}, step(vote(branch))),
            index === 0 ? element('td', {class: 'decision', rowspan: branches.length}, decision()) : null,
            element('td', {'data-label': 'End'}, step(end(transaction, branch, decided, commits)))))));
}

function step({kind, text, more = []}) {
    return element('div', {class: `step ${kind}`}, element('span', {}, text), more.map(line => element('small', {}, line)));
}

/** Such a branch had nothing to write: it needs no decision, and is never told one. */
function hasOnlyRead(branch) {
    return branch.state === 'ended' && !branch.attempts && !storesDecision(branch);
}

/** The database of the decision log commits together with the decision, and is never prepared. */
function storesDecision(branch) {
    return branch.branch === 'local';
}

function vote(branch) {
    if (storesDecision(branch)) {
        return {kind: 'nothing', text: 'not required'};
    }
    if (hasOnlyRead(branch)) {
        return {kind: 'good', text: 'read-only'};
    }
    if (branch.state === 'failed') {
        return {kind: 'bad', text: 'failed'};
    }
    if (branch.state === 'open') {
        return {kind: 'open', text: 'active'};
    }
    return {kind: 'good', text: 'prepared'};
}

function end(transaction, branch, decided, commits) {
    const alone = transaction.decision?.heuristics.find(heuristic => heuristic.branch === branch.branch);
    const more = [
        branch.preparedFor ? `prepared for ${spoken(seconds(branch.preparedFor))}` : null,
        branch.attempts ? `${count(branch.attempts, 'attempt')}${branch.lastError ? ', retrying' : ''}` : null
    ].filter(line => line);
    if (alone) {
        return {kind: 'bad', text: `heuristic: ${alone.outcome}`, more: [visible(alone.message)]};
    }
    if (hasOnlyRead(branch)) {
        return {kind: 'nothing', text: 'not required'};
    }
    if (branch.state === 'ended') {
        return {kind: 'good', text: commits ? 'committed' : 'rolled back'};
    }
    if (isSending(branch)) {
        return {kind: branch.lastError ? 'bad' : 'open', text: 'not delivered', more};
    }
    if (!decided) {
        return {kind: 'open', text: 'waiting', more};
    }
    return {kind: branch.lastError ? 'bad' : 'open', text: 'not confirmed', more};
}

// ---- leaders and jobs

const roles = {
    id: 'leaders',
    endpoint: 'locks',
    title: 'Leaders and jobs',

    async load() {
        const here = await ask(settings.endpoints.locks.path);
        const leaders = await Promise.all((here.leaders ?? []).map(async leader =>
            ({...leader, held: await this.held(leader.store, leader.path)})));
        const jobs = await Promise.all((here.jobs ?? []).map(async job =>
            ({...job, held: await this.held(undefined, job.path)})));
        this.data = {leaders, jobs, process: here.process};
    },

    /** The lock as its store knows it, or why that cannot be told. */
    async held(store, path) {
        if (!path) {
            return {problem: 'Key unknown until the first run'};
        }
        try {
            return await readLock(store, path);
        } catch (refusal) {
            return refusal.status === 404 ? {} : {problem: refusal.message};
        }
    },

    badge() {
        return {text: (this.data.leaders.length + this.data.jobs.length).toLocaleString('en'), isUrgent: false};
    },

    create(place) {
        const table = (...names) => {
            const body = element('tbody');
            return {body, table: element('table', {},
                element('thead', {}, element('tr', {}, names.map(name => element('th', {scope: 'col'}, name)))), body)};
        };
        this.leaders = table('Election', 'Leader', 'Duration');
        this.jobs = table('Job', 'Last run', 'Now');
        this.leadersPart = element('section', {}, element('h1', {}, 'Leaders'), this.leaders.table);
        this.jobsPart = element('section', {}, element('h1', {}, 'Jobs'), this.jobs.table,
            element('p', {class: 'hint'}, 'Last run is the latest run that this process executed, or observed while another process held the lock.'));
        this.rest = element('div');
        place.replaceChildren(this.leadersPart, this.jobsPart, this.rest);
    },

    show() {
        const {leaders, jobs, process} = this.data;
        this.leadersPart.hidden = !leaders.length;
        this.jobsPart.hidden = !jobs.length;
        showItems(this.leaders.body, leaders, leader => leader.name, () => leaderRow(process));
        showItems(this.jobs.body, jobs, job => job.method, () => jobRow(process));
        this.rest.replaceChildren(...leaders.length || jobs.length ? [] : [emptyState('No leaders or jobs',
            'A leader is declared by distlock.leader.<name>. A job is a @Scheduled method with @DistributedLock.')]);
    },

    tick() {}
};

/** A process with a mark if it is the one that answers, and the thread below. */
function processCell(label, process) {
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

function leaderRow(process) {
    const name = element('th', {scope: 'row', class: 'key'});
    const holder = processCell('Leader', process);
    const time = element('td', {'data-label': 'Duration', class: 'number'});
    return {
        element: element('tr', {}, name, holder.element, time),
        update({name: title, held}) {
            write(name, visible(title));
            holder.show(held, held.problem ?? 'No leader');
            write(time, held.since ? spoken(secondsSince(held.since)) : '');
        }
    };
}

function jobRow(process) {
    const name = element('bdi', {class: 'key'});
    const lock = element('bdi', {class: 'thread'});
    const last = element('span');
    const place = element('bdi', {class: 'thread'});
    const holder = processCell('Now', process);
    return {
        element: element('tr', {}, element('th', {scope: 'row'}, name, lock),
            element('td', {'data-label': 'Last run'}, last, place), holder.element),
        update(job) {
            write(name, visible(job.method));
            write(lock, `lock ${job.lock}`);
            write(last, !job.last ? 'None observed'
                : job.last.held ? `${timeOfDay(job.last.since)}, for ${spoken(seconds(job.last.held))}` : timeOfDay(job.last.since));
            write(place, !job.last ? '' : job.last.process === process ? 'in this process' : visible(job.last.process));
            holder.show(job.held, job.held.problem ?? 'Free');
        }
    };
}

// ---- consensus

const consensus = {
    id: 'consensus',
    title: 'Consensus',
    isWatched: true,

    async load() {
        this.data = await ask(settings.endpoints.consensus.path);
    },

    badge() {
        const counted = this.data.nodes.filter(node => node.state === 'member').length;
        return {text: this.data.nodes.length ? `${counted}/${this.data.nodes.length}` : '0', isUrgent: this.data.nodes.length > 0 && !this.data.available};
    },

    create(place) {
        this.headline = element('h1');
        this.subline = element('p', {class: 'subline'});
        this.body = element('tbody');
        this.table = element('table', {class: 'nodes'},
            element('thead', {}, element('tr', {}, ['Node', 'State', 'Epoch', ''].map(name =>
                name ? element('th', {scope: 'col'}, name) : element('td')))),
            this.body);
        this.rest = element('div');
        place.replaceChildren(element('div', {class: 'title'}, this.headline, this.subline), this.table, this.rest);
    },

    show() {
        const {nodes, quorum, available, group} = this.data;
        const counted = nodes.filter(node => node.state === 'member').length;
        write(this.headline, !nodes.length ? 'Consensus' : available ? `${counted} of ${nodes.length} nodes are voting` : 'No quorum: consensus is unavailable');
        const spare = counted - quorum;
        write(this.subline, nodes.length ? `Group ${visible(group)} requires ${count(quorum, 'node')}${!available ? '.' : spare > 0 ? ` and tolerates ${count(spare, 'more failure')}.`
            : ' and cannot tolerate another failure.'}` : '');
        this.table.hidden = !nodes.length;
        showItems(this.body, nodes, node => node.name, nodeRow);
        this.rest.replaceChildren(...nodes.length ? [] : [emptyState('No consensus nodes are configured',
            'Set distlock.consensus.nodes to three or five independent Redis servers to keep locks and decisions on a majority of them.')]);
    },

    tick() {}
};

function nodeRow() {
    const name = element('bdi', {class: 'key'});
    const address = element('bdi', {class: 'thread'});
    const state = element('span');
    const reason = element('span', {class: 'thread'});
    const epoch = element('td', {'data-label': 'Epoch', class: 'number'});
    const action = element('td');
    return {
        element: element('tr', {}, element('th', {scope: 'row'}, name, address),
            element('td', {'data-label': 'State'}, state, reason), epoch, action),
        update(node) {
            write(name, visible(node.name));
            write(address, visible(node.address));
            write(state, node.state);
            state.className = `pill ${node.state === 'member' ? 'good' : 'bad'}`;
            write(reason, visible(node.reason ?? ''));
            write(epoch, node.epoch === undefined ? '' : node.lag ? `${node.epoch}, ${node.lag} behind` : String(node.epoch));
            const canReadmit = node.quarantined && changes.areAllowed('consensus');
            if (!canReadmit) {
                action.replaceChildren();
            } else if (!action.firstChild) {
                action.append(element('button', {type: 'button', onclick: () => readmit(node)}, 'Readmit'));
            }
        }
    };
}

function readmit(node) {
    askForReason({
        title: `Readmit node ${visible(node.name)}`,
        consequences: [
            `The node is ${node.state}: ${visible(node.reason ?? '')}.`,
            'It receives a new identity and a copy of the current state, and then votes again.',
            'Do not readmit a server that was restored from an old backup while its group kept running.'
        ],
        button: 'Readmit node',
        act: reason => ask(settings.endpoints.consensus.path, {}, changeWith('POST', {action: 'readmit', node: node.name, reason})),
        told: answer => answer.outcome === 'done' ? 'The node was readmitted.' : `${answer.outcome}: ${visible(answer.problem ?? '')}`
    });
}

// ---- one lock or transaction, in a dialog that the address of the page names

const detail = {
    dialog: document.getElementById('detail'),

    /** Shows what the part of the address behind the view says; nothing closes the dialog. */
    async show(view, rest) {
        if (!rest || !view.detail) {
            this.dialog.close();
            return;
        }
        const isNew = this.shown !== `${view.id}/${rest}`;
        this.shown = `${view.id}/${rest}`;
        if (isNew) {
            this.dialog.replaceChildren(element('div'));
            this.fill({title: 'Loading \u2026', parts: []});
        }
        if (!this.dialog.open) {
            this.dialog.showModal();
        }
        const content = await view.detail(rest);
        if (this.shown === `${view.id}/${rest}`) {
            this.fill(content);
        }
    },

    /** @param act what the button of the action does; apart from it, as the button outlives what it was made for */
    fill({title, parts, act}) {
        this.act = act;
        renew(this.dialog.firstElementChild, element('div', {},
            element('div', {class: 'dialog-head'},
                element('h2', {id: 'detail-title'}, title),
                element('button', {type: 'button', class: 'close', 'aria-label': 'Close', onclick: () => this.dialog.close()}, '\u00d7')),
            ...parts));
        if (!this.dialog.contains(document.activeElement)) {
            this.dialog.querySelector('.close').focus();
        }
    }
};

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
    const listed = locks.data.all.find(known => keyOfLock(known) === `${store}/${path}`);
    lock.isOfStore = true;
    lock.callsHere = listed?.isOfStore ? listed.callsHere : listed?.waiters;
    const holder = holderParts(lock);
    return {title: lockTitle(lock), parts: [
        facts([
            ['Held by', holder.process],
            ['Thread', holder.thread],
            ['Since', `${timeOfDay(lock.since)}, for ${spoken(secondsSince(lock.since))}`],
            ['Lease', `${spoken(seconds(lock.leaseLeft))} left`],
            ['Mode', lock.mode === 'read' ? `shared by ${count(lock.holders, 'reader')}` : 'exclusive'],
            ['Waiting', waitersOf(lock) ? waiting(lock).replace(/ waiting$/, '') : 'none'],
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
        element('p', {}, `${count(grants.length, 'grant')} in ${spoken(whole / 1000)}, ${spoken(held / grants.length / 1000)} each on average`
            + `${lost ? `, ${lost} lost` : ''}. Held here for ${Math.min(100, Math.round(held / whole * 100))} % of that time.`),
        element('p', {class: 'hint'}, about));
}

transactions.detail = async id => {
    let transaction;
    try {
        transaction = await ask(`${settings.endpoints.transactions.path}/${encodeURIComponent(id)}`);
    } catch (refusal) {
        const outcome = refusal.status === 404 && transactions.data?.recent.find(recent => recent.id === id);
        return {title: 'Transaction', parts: [outcome ? element('div', {class: 'outcome'}, outcomeParts(outcome))
            : notice(refusal.status === 404 ? 'The transaction has completed or is unknown to this instance.' : refusal.message)]};
    }
    const at = situation(transaction);
    return {title: transactionTitle(transaction), parts: [
        element('p', {class: 'situation'}, element('span', {class: `pill ${urgencyClass(at.urgency)}`}, at.label), ' ', at.text),
        at.urgency > 1 && at.urgency < NEEDS_A_PERSON && !transaction.waitingFor
            ? element('p', {class: 'situation'}, 'Recovery completes the transaction automatically once the cause is fixed.') : null,
        element('div', {}, errorNotes(transaction.errors).map(text => notice(text, 'warning'))),
        shownBranches(transaction).length ? phases(transaction) : notice('The transaction has no branches yet.'),
        element('div', {}, transaction.branches.map((branch, index) => branchPart(transaction, branch, index))),
        facts([
            ['Started', transaction.since ? `${timeOfDay(transaction.since)}, ${spoken(seconds(transaction.age))} ago` : null],
            ['Rollback cause', transaction.rollbackCause ? visible(transaction.rollbackCause) : null],
            ['In-doubt cause', transaction.doubt ? visible(transaction.doubt) : null],
            ['Decision log', visible(transaction.log)],
            ['ID', transaction.id]
        ]),
        // resolving needs the log that the transaction is waiting for
        transaction.waitingFor || transaction.state === 'sending' && changes.areAllowed('transactions') ? null
            : actionPart('transactions', 'Resolve \u2026', 'To resolve transactions or settle branches, set management.endpoint.transactions.access=unrestricted.')
    ], act: index => index === undefined ? resolve(transaction) : settle(transaction, transaction.branches[index])};
};

/** What an operator needs to identify an unfinished branch and to complete it manually. */
function branchPart(transaction, branch, index) {
    if (branch.state === 'ended' || branch.placeholder || !(branch.lastError || branch.settleable || branch.arguments || branch.argumentsNote)) {
        return null;
    }
    const values = Object.entries(branch.arguments ?? {}).map(([name, value]) => element('li', {}, `${visible(name)} = ${visible(value)}`));
    // renew() can reuse the button for another branch, so the index is read on click
    const onclick = event => detail.act(Number(event.currentTarget.value));
    return element('section', {class: 'branch'},
        element('h3', {}, `Branch ${visible(branch.branch)}: ${placeOf(branch)}`),
        facts([
            ['Last error', visible(branch.lastError ?? '')],
            ['Attempts', branch.attempts ? `${branch.attempts.toLocaleString('en')}${isSending(branch) ? '' : ' by this instance'}` : null],
            ['Arguments', values.length ? element('ul', {}, values) : visible(branch.argumentsNote ?? '')]
        ]),
        branch.target ? element('p', {class: 'hint'}, `To inspect or settle this branch, open the same transaction ID in the console of service ${placeOf(branch)}.`) : null,
        branch.settleable && !transaction.waitingFor && changes.areAllowed('transactions')
            ? element('p', {class: 'actions'}, element('button', {type: 'button', value: index, onclick}, isSending(branch) ? 'Discard messages \u2026' : 'Mark as settled \u2026')) : null);
}

/** The button of an action, or why there is none. */
function actionPart(endpoint, label, off) {
    if (changes.areAllowed(endpoint)) {
        return element('p', {class: 'actions'}, element('button', {type: 'button', onclick: () => detail.act()}, label));
    }
    return element('p', {class: 'hint'}, settings.endpoints[endpoint].canChange ? changes.refusal : off);
}

// ---- actions

function changeWith(method, body) {
    return {
        method,
        headers: {...changes.headers, ...body ? {'Content-Type': 'application/json'} : {}},
        body: body ? JSON.stringify(body) : undefined
    };
}

function releaseByForce(lock) {
    const holder = holderParts(lock);
    askForReason({
        title: `Release ${lockTitle(lock)}`,
        consequences: [
            `${holder.process} loses the lock immediately. Once it detects the loss, its transaction cannot commit.`,
            'Work that is not protected by a fencing token can continue, so two processes may run at the same time.',
            lock.waiters ? `${lock.waiters > 1 ? `The next of ${lock.waiters} waiting processes` : 'The waiting process'} acquires the lock.`
                : lock.callsHere ? 'Calls in this process are waiting for the lock.' : 'The lock has no waiters.',
            'If the lock has been granted to another holder in the meantime, it is not released.'
        ],
        button: 'Release lock',
        act: reason => ask(lockAddress(lock.name), {store: lock.store, key: lock.key, token: lock.token, reason}, changeWith('DELETE')),
        told: answer => ({
            released: 'The lock was released.',
            'not-held': 'The lock was not released: its holder has changed.',
            unknown: 'The outcome is unknown: the store did not respond. Check the lock again.'
        })[answer.outcome]
    });
}

function resolve(transaction) {
    const commits = transaction.decision?.outcome === 'commit';
    const open = placesOf(openBranches(transaction)) || 'its branches';
    askForReason({
        title: `${commits ? 'Commit' : 'Abort'} ${visible(transaction.name ?? transaction.id)}`,
        consequences: commits ? [
            `The COMMIT decision is final. It is sent again to ${open}.`,
            'Branches with a heuristic outcome are treated as settled. Repair their data first.'
        ] : [
            'ABORT is written to the decision log, unless a decision is already recorded.',
            `Prepared work is rolled back in ${open}.`,
            'If the coordinator is still running, its caller receives an exception.'
        ],
        button: commits ? 'Retry commit' : 'Abort transaction',
        act: reason => ask(`${settings.endpoints.transactions.path}/${transaction.id}`, {},
            changeWith('POST', {outcome: commits ? 'COMMIT' : 'ABORT', reason})),
        told: answer => `${RESOLUTIONS[answer.result] ?? 'Nothing was changed.'} ${visible(answer.note ?? '')}`
    });
}

function settle(transaction, branch) {
    const discards = isSending(branch);
    const commits = discards || isCommit(transaction);
    const method = commits ? 'confirm' : 'cancel';
    askForReason({
        title: discards ? `Discard the messages of branch ${visible(branch.branch)}` : `Mark branch ${visible(branch.branch)} (${placeOf(branch)}) as settled`,
        consequences: discards ? [
            'The undelivered messages of this branch are never retried. This cannot be undone.',
            'The transaction stays committed, so consumers miss these messages.',
            'The messages remain in table distlock_txn_branch until its retention ends.'
        ] : [
            `The ${method} method will never be called again for this branch. This cannot be undone.`,
            `Your business data is not changed. You must apply the effect of ${method} manually, exactly once.`,
            commits || transaction.decision ? 'Other branches are not affected.'
                : 'The transaction is undecided. It will be aborted, and all other branches will roll back.'
        ],
        button: discards ? 'Discard messages' : 'Settle branch',
        act: reason => ask(`${settings.endpoints.transactions.path}/${transaction.id}/${encodeURIComponent(branch.branch)}`, {},
            changeWith('POST', {participant: branch.participant, outcome: commits ? 'COMMIT' : 'ABORT', reason})),
        told: answer => `${SETTLEMENTS[answer.result] ?? 'The branch was not settled.'} ${visible(answer.note ?? '')}`
    });
}

const SETTLEMENTS = {
    settled: 'The branch was marked as settled.',
    unknown: 'The outcome is unknown.'
};

const RESOLUTIONS = {
    'abort-recorded': 'ABORT was recorded.',
    retired: 'The transaction had already completed.',
    committed: 'All branches have committed.',
    'commit-pending': 'COMMIT was sent again.',
    unknown: 'The outcome is unknown: the decision log did not respond.'
};

/** Says what will happen, wants a reason, acts, and says what has happened. */
function askForReason({title, consequences, button, act, told}) {
    const dialog = document.getElementById('action');
    const reason = element('textarea', {id: 'reason', required: true, maxlength: REASON_LENGTH_MAX, rows: 2});
    const result = element('p', {role: 'status'});
    const confirm = element('button', {type: 'submit', class: 'danger'}, button);
    const cancel = element('button', {type: 'button', onclick: () => dialog.close()}, 'Cancel');
    const form = element('form', {
        onsubmit: async event => {
            event.preventDefault();
            if (!reason.value.trim()) {
                reason.value = '';
                reason.reportValidity();
                return;
            }
            confirm.disabled = true;
            try {
                write(result, told(await act(reason.value.trim())));
                confirm.remove();
                write(cancel, 'Close');
                cancel.focus();
            } catch (refusal) {
                write(result, refusal.message);
                confirm.disabled = false;
            }
            poll.now();
        }
    },
    element('h2', {id: 'action-title'}, title),
    element('p', {}, 'Before you continue:'),
    element('ul', {}, consequences.map(line => element('li', {}, line))),
    element('label', {for: 'reason'}, 'Reason (recorded in the audit log)'),
    reason, result,
    element('p', {class: 'actions'}, cancel, confirm));
    dialog.replaceChildren(form);
    dialog.showModal();
    reason.focus();
}

// ---- the page

const views = [locks, transactions, roles, consensus].map(view => Object.assign(view, {endpoint: view.endpoint ?? view.id}));
let settings;
let current;

function available() {
    return views.filter(view => settings.endpoints[view.endpoint]);
}

/** Which view the address names, and what of it. */
function route() {
    const [id, ...rest] = location.hash.slice(1).split('/');
    return {view: available().find(view => view.id === id) ?? available()[0], rest: rest.join('/')};
}

/** Without a view in the address, switches to the first one that needs attention. The default view is shown in the meantime. */
async function openUrgentView() {
    for (const view of available().slice(1).filter(view => view.isWatched)) {
        if (location.hash || available()[0].data && available()[0].badge().isUrgent) {
            return;
        }
        view.loaded = performance.now();
        const isUrgent = await view.load().then(() => view.badge().isUrgent, () => false);
        showTabs();
        if (isUrgent && !location.hash) {
            location.replace(`#${view.id}`);
        }
    }
}

/** Asks again and again, as long as somebody looks. */
const poll = {
    timer: 0,
    round: 0,
    failures: 0,
    isPaused: false,

    now() {
        clearTimeout(this.timer);
        this.run();
    },

    async run() {
        const round = ++this.round;
        const begun = performance.now();
        const {view, rest} = route();
        this.open(view);
        try {
            const hasData = Boolean(view.data); // then the dialog need not wait for a long listing
            await Promise.all([view.load(() => round !== this.round), hasData ? detail.show(view, rest) : null]);
            if (round !== this.round) {
                return; // somebody wanted something else meanwhile
            }
            this.failures = 0;
            this.show(view);
            if (!hasData) {
                await detail.show(view, rest);
            }
            this.tell(this.isPaused ? 'Paused' : 'Live', this.isPaused ? '' : 'good');
        } catch (failure) {
            if (round !== this.round) {
                return;
            }
            this.failures++;
            this.showFailure(view, failure);
        }
        showTabs();
        this.next(performance.now() - begun);
        this.loadOthers();
    },

    next(took) {
        clearTimeout(this.timer);
        if (!this.isPaused && !document.hidden) {
            const interval = Math.max(INTERVAL_MILLIS * 2 ** Math.min(this.failures, 4), 10 * took);
            this.timer = setTimeout(() => this.run(), Math.min(LONGEST_INTERVAL_MILLIS, interval));
        }
    },

    /** Shows at once what is known of a view, and that the rest is on its way. */
    open(view) {
        if (view === current) {
            return;
        }
        current = view;
        this.isShown = false;
        if (view.data) {
            this.show(view);
        } else {
            document.getElementById('view').replaceChildren(element('p', {class: 'looking'}, 'Loading \u2026'));
        }
        showTabs();
    },

    show(view) {
        if (!this.isShown) {
            this.isShown = true;
            view.create(document.getElementById('view'));
        }
        view.show();
    },

    /** The numbers on the tabs behind which something may hang need not be as new. */
    async loadOthers() {
        for (const view of available().filter(view => view.isWatched && view !== current)) {
            if (!(performance.now() - view.loaded < 10 * INTERVAL_MILLIS)) {
                view.loaded = performance.now();
                await view.load().catch(() => {
                    view.data = undefined;
                });
                showTabs();
            }
        }
    },

    showFailure(view, failure) {
        const reason = failure instanceof Refusal ? failure.message : 'The application is not responding.';
        if (this.isShown) {
            this.tell(`${reason} The data shown may be out of date.`, 'bad');
        } else {
            this.tell('No response', 'bad');
            document.getElementById('view').replaceChildren(emptyState(reason, 'The console retries automatically.'));
        }
    },

    tell(text, kind) {
        const status = document.getElementById('status');
        write(status, text);
        status.className = kind;
    }
};

function showTabs() {
    showItems(document.getElementById('tabs'), available(), view => view.id, view => {
        const badge = element('span', {class: 'badge'});
        const link = element('a', {href: `#${view.id}`}, view.title, ' ', badge);
        return {
            element: link,
            update() {
                const {text, isUrgent} = view.data ? view.badge() : {text: ''};
                write(badge, text);
                badge.classList.toggle('bad', Boolean(isUrgent));
                if (view === current) {
                    link.setAttribute('aria-current', 'page');
                } else {
                    link.removeAttribute('aria-current');
                }
            }
        };
    });
    document.title = `${current.title} \u00b7 ${settings.application || 'distlock'}`;
}

async function start() {
    try {
        settings = await ask('settings');
    } catch (refusal) {
        document.getElementById('view').replaceChildren(emptyState('The application is not responding', refusal.message));
        return;
    }
    write(document.getElementById('application'), visible(settings.application));
    if (!Object.keys(settings.endpoints).length) {
        document.getElementById('view').replaceChildren(emptyState('No endpoints are exposed',
            'The console requires at least one of the locks, transactions and consensus endpoints.',
            'Add them to management.endpoints.web.exposure.include.'));
        return;
    }
    await changes.findOut();
    const pause = document.getElementById('pause');
    pause.addEventListener('click', () => {
        poll.isPaused = !poll.isPaused;
        pause.setAttribute('aria-pressed', String(poll.isPaused));
        poll.now();
    });
    detail.dialog.addEventListener('close', () => {
        detail.shown = undefined;
        if (location.hash.includes('/')) {
            location.hash = location.hash.slice(1).split('/')[0];
        }
    });
    addEventListener('hashchange', () => poll.now());
    document.addEventListener('visibilitychange', () => document.hidden ? clearTimeout(poll.timer) : poll.now());
    setInterval(() => document.hidden || poll.isPaused || !poll.isShown || current.tick(), 1000);
    poll.now();
    await openUrgentView();
}

start();
