// What all views share: routing, polling, the tabs and the detail dialog.

import {Refusal, settings} from './api.js';
import {element, emptyState, notice, renew, ROWS, showItems, write} from './elements.js';

const INTERVAL_MILLIS = 2000; // between two questions; longer where the answers take long
const LONGEST_INTERVAL_MILLIS = 30000;
const TYPING_MILLIS = 300;

export const views = []; // in the order of their tabs
export let current;

function available() {
    return views.filter(view => settings.endpoints[view.endpoint]);
}

/** Which view the address names, and what of it. */
function route() {
    const [id, ...rest] = location.hash.slice(1).split('/');
    return {view: available().find(view => view.id === id) ?? available()[0], rest: rest.join('/')};
}

/** Without a view in the address, switches to the first one that needs attention. The default view is shown in the meantime. */
export async function openUrgentView() {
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
export const poll = {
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
            const problem = view.data.problem;
            this.tell(problem || (this.isPaused ? 'Paused' : 'Live'), problem ? 'bad' : this.isPaused ? '' : 'good');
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
        const reason = reasonOf(failure);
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

function reasonOf(failure) {
    return failure instanceof Refusal ? failure.message
        : failure instanceof URIError ? 'The link is malformed.' : 'The application is not responding.';
}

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

/** Sets the filter of a view, and reloads it after a pause in typing. */
export function searchField(view, placeholder, label) {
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

/** The dialog for the lock or transaction that the address of the page names. */
export const detail = {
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
        const content = await view.detail(rest).catch(failure => ({title: 'Not available', parts: [notice(reasonOf(failure), 'warning')]}));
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
