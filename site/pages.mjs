// Copies the manual, and every file that it links to, into the folder that VitePress builds. Links are adjusted to match.
import fs from 'node:fs';
import path from 'node:path/posix';

const output = process.argv[2];
const pending = new Set(['docs/README.md', 'docs/zh-CN/README.md']);

function pageOf(file) {
    return (file.startsWith('docs/') ? file.slice('docs/'.length) : `project/${file}`).replace(/README\.md$/, 'index.md');
}

function write(file, content) {
    fs.mkdirSync(path.dirname(`${output}/${file}`), {recursive: true});
    fs.writeFileSync(`${output}/${file}`, content);
}

function adjust(link, page) {
    if (/^([a-z]+:|#)/.test(link)) {
        return link;
    }
    const [name, anchor] = link.split('#');
    const file = path.join(path.dirname(page), name);
    if (!fs.existsSync(file) || !fs.statSync(file).isFile()) {
        throw new Error(`${page} links to ${link}, which is not a file`);
    }
    if (file.endsWith('.md')) {
        pending.add(file);
        return `/${pageOf(file)}${anchor ? `#${anchor}` : ''}`;
    }
    // Browsers display text files, but would download sources.
    const copy = `files/${path.basename(file)}${file.endsWith('.java') ? '.txt' : ''}`;
    write(`public/${copy}`, fs.readFileSync(file));
    return `/${copy}`;
}

for (const page of pending) {
    const text = fs.readFileSync(page, 'utf8')
        .replace(/```[^]*?```|]\(([^)\s]+)\)/g, (match, link) => link ? `](${adjust(link, page)})` : match)
        .replace(/^- \[ ] /gm, '- ☐ ');
    write(pageOf(page), text);
}

const contents = fs.readFileSync('docs/README.md', 'utf8');
const unlisted = fs.readdirSync('docs', {recursive: true})
    .filter(file => file.endsWith('.md') && file !== 'README.md' && !file.startsWith('zh-CN/'))
    .filter(file => !contents.includes(`](${file}):`));
if (unlisted.length > 0) {
    throw new Error(`Add these pages to a chapter in docs/README.md: ${unlisted.join(', ')}`);
}
