// Prints the arguments of javadoc for the public API: the types that each package-info.java declares after "API:".
import {execFileSync} from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';

const SOURCES = '/src/main/java';

const descriptions = execFileSync('git', ['ls-files', `*${SOURCES}/*/package-info.java`], {encoding: 'utf8'})
    .split('\n')
    .filter(file => file && !/^(samples|tests)\/|\/src\/it\//.test(file));
const modules = [...new Set(descriptions.map(file => file.slice(0, file.indexOf(SOURCES))))];

function apiFiles(description) {
    const text = fs.readFileSync(description, 'utf8').replace(/\s*\n \*\s*/g, ' ');
    const statement = text.match(/<p>API: (every public type|.*?; the rest may change)/)?.[1];
    const folder = path.dirname(description);
    if (!statement) {
        return [];
    }
    const names = statement === 'every public type'
        ? fs.readdirSync(folder).filter(name => name.endsWith('.java') && name !== 'package-info.java')
        : [...statement.matchAll(/\{@link (\w+)}/g)].map(type => `${type[1]}.java`);
    // Auto-configurations have no public members, and their annotations crash the javadoc of JDK 17.
    const files = names.filter(name => !name.endsWith('AutoConfiguration.java')).map(name => `${folder}/${name}`);
    return files.length > 0 ? [description, ...files] : [];
}

const jars = modules
    .flatMap(module => fs.readFileSync(`${module}/target/site-class-path`, 'utf8').trim().split(path.delimiter))
    .filter(entry => entry.endsWith('.jar') && !entry.startsWith(process.cwd() + path.sep));

const options = [
    '-quiet', '-Xdoclint:all,-missing', '-notimestamp', '-encoding', 'UTF-8',
    '-windowtitle', 'distlock API', '-doctitle', 'distlock API',
    '-header', `<a href='${process.env.SITE_BASE}'>distlock manual</a>`,
    '-sourcepath', modules.map(module => module + SOURCES).join(path.delimiter),
    '-classpath', [...new Set(jars)].join(path.delimiter),
    '-group', 'Locks', 'io.distlock.lock*',
    '-group', 'Transactions', 'io.distlock.txn*',
    '-group', 'Consensus', 'io.distlock.consensus*',
];
console.log([...options, ...descriptions.flatMap(apiFiles)].map(argument => JSON.stringify(argument)).join('\n'));
