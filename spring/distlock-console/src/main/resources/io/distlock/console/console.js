// Starts the page of the endpoint "distlock". It shows the JSON of the other Actuator endpoints, with one module per view.

import {changes, folder, loadSettings, settings} from './api.js';
import {visible} from './text.js';
import {emptyState, write} from './elements.js';
import {current, detail, openUrgentView, poll, views} from './page.js';
import {locks} from './locks.js';
import {transactions} from './transactions.js';
import {roles} from './leaders.js';
import {consensus} from './consensus.js';

views.push(...[locks, transactions, roles, consensus].map(view => Object.assign(view, {endpoint: view.endpoint ?? view.id})));

/** Determines whether this page may change anything, by a change that does nothing. */
async function findOutChanges() {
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
            changes.headers = headers;
            return;
        }
    }
    changes.refusal = candidates.length
        ? 'The console is read-only: you do not have permission to make changes.'
        : 'The console is read-only: the application rejects changes, and no CSRF token is available.';
}

async function start() {
    try {
        await loadSettings();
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
    await findOutChanges();
    const pause = document.getElementById('pause');
    pause.addEventListener('click', () => {
        poll.isPaused = !poll.isPaused;
        pause.setAttribute('aria-pressed', String(poll.isPaused));
        poll.now();
    });
    detail.dialog.addEventListener('close', () => {
        detail.shown = undefined;
        if (location.hash.includes('/')) {
            location.replace(location.hash.split('/')[0]); // Back must not open the dialog again
        }
    });
    addEventListener('hashchange', () => poll.now());
    document.addEventListener('visibilitychange', () => document.hidden ? clearTimeout(poll.timer) : poll.now());
    setInterval(() => document.hidden || poll.isPaused || !poll.isShown || current.tick(), 1000);
    poll.now();
    await openUrgentView();
}

start();
