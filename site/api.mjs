// Prints the arguments of javadoc for the public API: the packages whose package-info.java says "API:".
import {execFileSync} from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';

const SOURCES = '/src/main/java';

// The adapter for Spring Boot 3 has no API, and its libraries conflict with those of the other modules.
const descriptions = execFileSync('git', ['ls-files', `*${SOURCES}/*/package-info.java`], {encoding: 'utf8'})
    .split('\n')
    .filter(file => file && !/^(samples|tests|modules\/distlock-spring-boot3)\/|\/src\/it\//.test(file));
const modules = [...new Set(descriptions.map(file => file.slice(0, file.indexOf(SOURCES))))];

/** Whether a package declares API other than auto-configurations, which have no public members. */
function hasApi(description) {
    const text = fs.readFileSync(description, 'utf8').replace(/\s*\n \*\s*/g, ' ');
    const statement = text.match(/<p>API: (every public type|.*?; the rest may change)/)?.[1] ?? '';
    return /every public type|\{@link \w+(?<!AutoConfiguration)}/.test(statement);
}

const packages = descriptions.filter(hasApi).map(file => path.dirname(file).split(`${SOURCES}/`)[1].replaceAll('/', '.'));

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
console.log([...options, ...packages].map(argument => JSON.stringify(argument)).join('\n'));
