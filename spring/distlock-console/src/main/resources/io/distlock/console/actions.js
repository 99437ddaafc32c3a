// The buttons and the confirmation dialog of actions that change something.

import {changes, Refusal, settings} from './api.js';
import {element, write} from './elements.js';
import {detail, poll} from './page.js';

const REASON_LENGTH_MAX = 500;

/** The button of an action, or why there is none. */
export function actionPart(endpoint, label, off) {
    if (changes.areAllowed(endpoint)) {
        return element('p', {class: 'actions'}, element('button', {type: 'button', onclick: () => detail.act()}, label));
    }
    return element('p', {class: 'hint'}, settings.endpoints[endpoint].canChange ? changes.refusal : off);
}

/** Says what will happen, wants a reason, acts, and says what has happened. */
export function askForReason({title, consequences, button, act, told}) {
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
                write(result, refusal instanceof Refusal && refusal.status < 500 ? refusal.message
                    : `The outcome is unknown. ${refusal instanceof Refusal ? refusal.message : 'The application did not respond.'} Check before you try again.`);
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
