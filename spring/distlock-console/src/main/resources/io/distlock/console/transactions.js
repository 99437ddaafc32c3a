// The view of open transactions and recent outcomes, with the details and actions of one transaction.

import {ask, changes, changeWith, settings} from './api.js';
import {count, dateAndTime, seconds, secondsSince, spoken, timeOfDay, visible} from './text.js';
import {element, emptyState, facts, moreButton, notice, ROWS, showItems, showParts, write} from './elements.js';
import {current, detail, searchField} from './page.js';
import {actionPart, askForReason} from './actions.js';

const OUTCOME_ROWS = 20;
const TRANSACTIONS_MAX = 1000;

const NEEDS_A_PERSON = 5;
const KEPT = -1;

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
        const text = `The ${isCommit(transaction) ? 'commit' : 'rollback'} is failing in ${placeOf(failing)}: ${plain(failing.lastError)}`;
        // A call that failed without a vote has usually not reached its service.
        const isFailedCall = !isCommit(transaction) && open.every(branch => branch.target && !branch.holdsLocks);
        return isFailedCall ? {urgency: 1, label: 'Rolling back', text} : {urgency: 3, label: 'Stuck', text};
    }
    if (transaction.state === 'unconfirmed' && !open.some(branch => branch.preparedFor)) {
        const missing = placesOf(open.filter(branch => branch.state === 'unconfirmed'));
        return {urgency: KEPT, label: 'Unconfirmed', text: `Committed, without a confirmation from ${missing}. This is normal after a crash: the decision is kept until it expires, and needs no action.`};
    }
    if (decision && transaction.state === 'active') {
        return {urgency: 0, label: 'Aborted', text: 'The method is still running; its caller will get an exception.'};
    }
    if (decision) {
        return {urgency: secondsSince(decision.recordedAt) > 30 ? 2 : 1,
            label: isCommit(transaction) ? 'Committing' : 'Rolling back',
            text: open.length ? `Decided; waiting for ${names}.` : 'Completed. The decision record will be removed.'};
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

/** A kept decision is listed, but not counted. */
function isInProgress(transaction) {
    return transaction.situation.urgency !== KEPT;
}

function needsAttention(transaction) {
    return transaction.situation.urgency > 1;
}

/** Among the transactions that need attention, those that block other requests come first. */
function byPriority(one, other) {
    const blocks = transaction => needsAttention(transaction) && holdsLocks(transaction);
    return blocks(other) - blocks(one) || other.situation.urgency - one.situation.urgency || ageOf(other) - ageOf(one);
}

export const transactions = {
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
        return {text: (urgent || this.data.all.filter(isInProgress).length).toLocaleString('en') + (this.data.notes.length ? '+' : ''), isUrgent: urgent > 0 || this.data.hasErrors};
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
        const running = all.filter(isInProgress).length;
        write(this.headline, urgent ? `${count(urgent, 'transaction needs attention', 'transactions need attention')}`
            : running ? `${count(running, 'transaction')} in progress` : 'Transactions');
        write(this.subline, !urgent ? '' : all.some(transaction => transaction.situation.urgency === NEEDS_A_PERSON) ? 'A heuristic outcome requires a manual check of the data. Recovery retries the other transactions.'
            : all[0].waitingFor ? all[0].situation.text
            : 'Recovery retries unfinished branches automatically.');
        this.notes.replaceChildren(...notes.map(text => notice(text, 'warning')));
        const listed = grouped(all, this.expanded);
        showItems(this.list, listed.slice(0, this.rows), transaction => transaction.id, transactionItem);
        showParts(this.rest, [
            all.length ? null : notes.length ? emptyState('The list is incomplete', 'There may be open transactions that are not listed.')
                : filter ? element('p', {class: 'hint'}, `No open transaction matches \u201c${visible(filter)}\u201d.`)
                : emptyState('No open transactions', 'A transaction appears here until all its branches have completed.'),
            moreButton(Math.min(this.rows, listed.length), listed.length, () => {
                this.rows += ROWS;
                this.show();
            })
        ]);
        this.showOutcomes();
    },

    showOutcomes() {
        const {recent, filter} = this.data;
        const shown = [...new Map(recent.slice(0, this.outcomeRows).map(outcome => [JSON.stringify(outcome), outcome]))];
        showItems(this.outcomes, shown, ([key]) => key, ([, outcome]) => ({element: element('li', {}, outcomeParts(outcome)), update() {}}));
        showParts(this.outcomesRest, [
            moreButton(Math.min(this.outcomeRows, recent.length), recent.length, () => {
                this.outcomeRows += ROWS;
                this.showOutcomes();
            }),
            element('p', {class: 'hint'}, `${recent.length ? '' : filter ? 'None matches. ' : 'None. '}${OUTCOMES_HINT}`)
        ]);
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
            outcome.laterCommit ? element('span', {class: 'pill good'}, 'Committed later') : null,
            element('bdi', {class: 'name'}, withKey(outcome.name, outcome.businessKey)),
            element('span', {class: 'id'}, outcome.id),
            element('span', {class: 'number'}, dateAndTime(outcome.at))),
        causePart(outcome),
        outcome.laterCommit
            ? element('p', {class: 'hint'}, `This key committed on ${dateAndTime(outcome.laterCommit.at)}, in transaction ${outcome.laterCommit.id}.`) : null,
        outcome.traceId ? element('p', {class: 'id'}, `Trace ID ${visible(outcome.traceId)}`) : null
    ];
}

/** Shows a cause up to its first semicolon, full stop or escaped line break, and folds the rest. */
function causePart({service, handler, cause}) {
    const [, first, rest] = cause.match(/^(.+?)(?:; |\. |\\u000a)(.+)$/) ?? [cause, cause];
    const line = [element('strong', {}, `${visible(service)}, ${visible(handler)}: `), plain(first)];
    return rest ? element('details', {}, element('summary', {}, line), element('p', {}, visible(rest))) : element('p', {}, line);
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
                element('span', {class: 'thread'}, branch.handler ? visible(branch.handler) : branch.target ? 'another service'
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
    if (branch.state === 'ended' || transaction.state === 'unconfirmed' && !branch.state) {
        return {kind: 'good', text: commits ? 'committed' : 'rolled back'};
    }
    if (isSending(branch)) {
        return {kind: branch.lastError ? 'bad' : 'open', text: 'not delivered', more};
    }
    if (!decided) {
        return {kind: 'open', text: 'waiting', more};
    }
    return {kind: branch.lastError ? 'bad' : 'open', text: branch.lastError ? 'failing' : branch.state === 'unconfirmed' ? 'unconfirmed' : 'pending', more};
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
