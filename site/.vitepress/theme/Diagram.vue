<!-- A Mermaid diagram. The library is served with the site, and loaded only by pages that have a diagram. -->
<script>
let library;
let diagrams = 0;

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
    window.mermaid.initialize({startOnLoad: false, theme: isDark.value ? 'dark' : 'neutral'});
    svg.value = (await window.mermaid.render(`diagram-${diagrams++}`, decodeURIComponent(props.source))).svg;
}

onMounted(draw);
watch(isDark, draw);
</script>

<template>
    <div v-if="svg" v-html="svg"/>
    <pre v-else>{{ decodeURIComponent(source) }}</pre>
</template>
