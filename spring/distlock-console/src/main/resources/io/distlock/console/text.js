// Formats text, numbers and times.

import {clock} from './api.js';

/** Text as it may be shown: characters that nobody sees, or that turn the text around, become visible. */
export function visible(text) {
    return String(text).replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, character =>
        `\u2039U+${character.codePointAt(0).toString(16).toUpperCase().padStart(4, '0')}\u203a`);
}

/** Text with percent-escapes as it was. A key that was cut may end within a character, which decodeURIComponent refuses. */
export function unescaped(text) {
    if (!text.includes('%')) {
        return text;
    }
    const bytes = text.replace(/%([0-9A-F]{2})/gi, (escape, hex) => String.fromCharCode(parseInt(hex, 16)));
    return new TextDecoder().decode(Uint8Array.from(bytes, byte => byte.charCodeAt(0)));
}

export function count(number, one, many = `${one}s`) {
    return `${number.toLocaleString('en')} ${number === 1 ? one : many}`;
}

/** Seconds of an ISO duration such as PT1M2.5S; null if there is none. */
export function seconds(duration) {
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

export function secondsSince(instant) {
    return Math.max(0, (clock.now() - Date.parse(instant)) / 1000);
}

/** A time as people say it: 7 ms, 0.4 s, 12 s, 3 min 5 s, 2 h 14 min, 3 d 4 h. */
export function spoken(time) {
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

/** As spoken(), but with tenths below 10 s, for an average. */
export function rounded(time) {
    return time >= 1 && time < 10 ? `${time.toFixed(1)} s` : spoken(time);
}

export function dateAndTime(instant) {
    return new Date(instant).toLocaleString();
}

export function timeOfDay(instant) {
    const moment = new Date(instant);
    const sameDay = moment.toDateString() === new Date().toDateString();
    return sameDay ? moment.toLocaleTimeString() : moment.toLocaleString();
}
