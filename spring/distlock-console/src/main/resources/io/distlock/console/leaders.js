// The view of leaders and scheduled jobs.

import {ask, settings} from './api.js';
import {seconds, secondsSince, spoken, timeOfDay, visible} from './text.js';
import {element, emptyState, showItems, write} from './elements.js';
import {processCell, readLock} from './locks.js';

export const roles = {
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
