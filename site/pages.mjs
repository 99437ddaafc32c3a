// Copies the manual, and every file that it links to, into the folder that VitePress builds. Links are adjusted to match.
import fs from 'node:fs';
import path from 'node:path/posix';

const output = process.argv[2];
const CHINESE = 'docs/zh-CN/';
const API_SOURCE = /^(?!samples\/|tests\/).*\/src\/main\/java\/(io\/distlock\/.+)\.java$/;

/** The source file of each page of the site. It grows while links are adjusted. */
const pending = new Map([['index.md', 'docs/README.md'], ['zh-CN/index.md', `${CHINESE}README.md`]]);

/**
 * Returns the page to which a link from another page leads. The Chinese site has its own copy of each untranslated page, so that its
 * search and navigation cover the whole manual.
 */
function pageOf(file, from) {
    if (!file.startsWith('docs/')) {
        return `project/${file}`.replace(/README\.md$/, 'index.md');
    }
    const name = file.slice('docs/'.length);
    const isCopied = from.startsWith('zh-CN/') && !file.startsWith(CHINESE) && !fs.existsSync(CHINESE + name);
    return `${isCopied ? 'zh-CN/' : ''}${name}`.replace(/README\.md$/, 'index.md');
}

function write(file, content) {
    fs.mkdirSync(path.dirname(`${output}/${file}`), {recursive: true});
    fs.writeFileSync(`${output}/${file}`, content);
}

function adjust(link, source, page) {
    if (/^([a-z]+:|#)/.test(link)) {
        return link;
    }
    const [name, anchor] = link.split('#');
    const file = path.join(path.dirname(source), name);
    if (!fs.existsSync(file) || !fs.statSync(file).isFile()) {
        throw new Error(`${source} links to ${link}, which is not a file`);
    }
    if (file.endsWith('.md')) {
        const target = pageOf(file, page);
        pending.set(target, file);
        return `/${target}${anchor ? `#${anchor}` : ''}`;
    }
    // In the repository, a link to the source of an API type shows its Javadoc. The site has the generated page.
    if (API_SOURCE.test(file)) {
        return file.replace(API_SOURCE, '/api/$1.html');
    }
    // Browsers display text files, but would download sources.
    const copy = `files/${path.basename(file)}${file.endsWith('.java') ? '.txt' : ''}`;
    write(`public/${copy}`, fs.readFileSync(file));
    return `/${copy}`;
}

for (const [page, source] of pending) {
    const text = fs.readFileSync(source, 'utf8')
        .replace(/```[^]*?```|]\(([^)\s]+)\)/g, (match, link) => link ? `](${adjust(link, source, page)})` : match)
        .replace(/^- \[ ] /gm, '- ☐ ');
    write(page, text);
}

const INDEXES = ['docs/README.md', 'docs/reference/README.md'];
const listed = new Set(INDEXES.flatMap(index => [...fs.readFileSync(index, 'utf8').matchAll(/^- \[.+?]\((.+?)\)/gm)]
    .map(([, link]) => path.join(path.dirname(index), link))));
const unlisted = fs.readdirSync('docs', {recursive: true})
    .filter(file => file.endsWith('.md') && file !== 'README.md' && !file.startsWith('zh-CN/'))
    .filter(file => !listed.has(`docs/${file}`));
if (unlisted.length > 0) {
    throw new Error(`Add these pages to a chapter in ${INDEXES.join(' or ')}: ${unlisted.join(', ')}`);
}
