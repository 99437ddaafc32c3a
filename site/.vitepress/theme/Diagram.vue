<!-- A Mermaid diagram. The library is served with the site, and loaded only by pages that have a diagram. -->
<script>
let library;
let diagrams = 0;

// A diagram keeps its size, because scaling it to the page makes its labels illegible. Compact spacing lets it fit.
const SEQUENCE = {useMaxWidth: false, wrap: true, width: 110, actorMargin: 30, diagramMarginX: 10, mirrorActors: false};

function load(src) {
    return library ??= new Promise((onload, onerror) =>
        document.head.append(Object.assign(document.createElement('script'), {src, onload, onerror})));
}
</script>

<script setup>
import {useData, withBase} from 'vitepress';
import {onMounted, ref, watch} from 'vue';

const props = defineProps({source: String});
const {isDark} = useData();
const svg = ref('');

async function draw() {
    await load(withBase('/mermaid.tiny.js'));
    window.mermaid.initialize({startOnLoad: false, theme: isDark.value ? 'dark' : 'neutral', sequence: SEQUENCE});
    svg.value = (await window.mermaid.render(`diagram-${diagrams++}`, decodeURIComponent(props.source))).svg;
}

onMounted(draw);
watch(isDark, draw);
</script>

<template>
    <div v-if="svg" class="diagram" v-html="svg"/>
    <pre v-else>{{ decodeURIComponent(source) }}</pre>
</template>
