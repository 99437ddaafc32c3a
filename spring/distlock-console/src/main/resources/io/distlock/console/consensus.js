// The view of consensus nodes.

import {ask, changes, changeWith, settings} from './api.js';
import {count, visible} from './text.js';
import {element, emptyState, showItems, write} from './elements.js';
import {askForReason} from './actions.js';

export const consensus = {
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
