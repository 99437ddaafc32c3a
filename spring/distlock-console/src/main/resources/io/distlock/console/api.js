// Requests to the Actuator endpoints.

const ANSWER_MILLIS = 15000;

export const folder = new URL('.', import.meta.url); // the address of this file without its name

/** The name of the application and the addresses of its endpoints. */
export let settings;

export async function loadSettings() {
    settings = await ask('settings');
}

/** An answer that is not the one that was hoped for. */
export class Refusal extends Error {
    constructor(status, message) {
        super(message);
        this.status = status;
    }
}

/** What an endpoint answers. An answer without JSON is a refusal. */
export async function ask(address, query = {}, options = {}) {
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

export function refusalText(status) {
    const texts = {
        401: 'Your session has expired. Reload the page to log in.',
        403: 'You do not have permission for this action.',
        404: 'The item no longer exists.',
        503: 'The store or decision log is unavailable.'
    };
    return texts[status] ?? `The application responded with status ${status}.`;
}

/** Whether this page may change anything, and the header that changes carry. Set once, at startup. */
export const changes = {
    refusal: '',
    headers: {},

    areAllowed(endpoint) {
        return settings.endpoints[endpoint]?.canChange && !this.refusal;
    }
};

export function changeWith(method, body) {
    return {
        method,
        headers: {...changes.headers, ...body ? {'Content-Type': 'application/json'} : {}},
        body: body ? JSON.stringify(body) : undefined
    };
}

/** The application's clock, as its instants are shown against it: that of a phone can be minutes off. */
export const clock = {
    aheadMillis: 0,

    adjust(date) {
        const ahead = Date.parse(date ?? '') - Date.now();
        this.aheadMillis = Math.abs(ahead) > 2000 ? ahead : 0; // the header has whole seconds
    },

    now() {
        return Date.now() + this.aheadMillis;
    }
};
