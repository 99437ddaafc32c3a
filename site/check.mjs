// Fails if a generated page links to a missing file or anchor, or loads a resource from another host.
import fs from 'node:fs';
import path from 'node:path/posix';

const site = process.argv[2];
const base = process.env.SITE_BASE;
const ORIGIN = 'https://site.invalid';
const REFERENCE = /<(a|link|script|img|iframe)\b[^>]*?\s(?:href|src)="([^"]*)"/g;

const files = new Set(fs.readdirSync(site, {recursive: true}));
const read = file => fs.readFileSync(path.join(site, file), 'utf8');

function problem(page, tag, reference) {
    const url = new URL(reference, ORIGIN + base + page);
    if (url.origin !== ORIGIN) {
        return tag === 'a' || url.protocol === 'data:' ? null : 'loads from another host';
    }
    const file = decodeURIComponent(url.pathname.replace(/\/$/, '/index.html')).slice(base.length);
    if (!url.pathname.startsWith(base) || !files.has(file)) {
        return 'links to a missing file';
    }
    const anchor = decodeURIComponent(url.hash.slice(1));
    return !anchor || read(file).includes(` id="${anchor}"`) ? null : 'links to a missing anchor';
}

// javadoc checks its own references.
const pages = [...files].filter(file => file.endsWith('.html') && !file.startsWith('api/'));
const problems = new Set();
for (const page of pages) {
    for (const [, tag, reference] of read(page).matchAll(REFERENCE)) {
        const found = problem(page, tag, reference);
        if (found) {
            problems.add(`${page} ${found}: ${reference}`);
        }
    }
}
for (const sheet of [...files].filter(file => file.endsWith('.css'))) {
    if (/(url\(|@import)\s*["']?(https?:)?\/\//.test(read(sheet))) {
        problems.add(`${sheet} loads from another host`);
    }
}

problems.forEach(found => console.error(found));
console.log(`Checked ${pages.length} pages in ${site}: ${problems.size} problems`);
process.exitCode = problems.size > 0 ? 1 : 0;
