package io.distlock.documentation;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.springframework.util.xml.DomUtils;
import org.w3c.dom.Element;
import org.xml.sax.SAXException;

/** A published module, as its POM and its sources describe it. Immutable. */
record PublishedModule(String folder) {

    private static final List<PublishedModule> ALL =
            Repository.publishedModules().stream().map(PublishedModule::new).toList();

    static List<PublishedModule> all() {
        return ALL;
    }

    String artifactId() {
        return Repository.artifactId(folder);
    }

    /** The modules against which this one compiles, including optional ones. */
    List<PublishedModule> upstream() {
        return dependencies()
                .flatMap(dependency -> moduleOf(dependency).stream())
                .toList();
    }

    List<String> packages() {
        Path sources = Repository.ROOT.resolve(folder).resolve("src/main/java");
        if (Files.notExists(sources)) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(sources)) {
            return files.filter(Files::isRegularFile)
                    .map(file -> sources.relativize(file.getParent()).toString().replace(File.separatorChar, '.'))
                    .distinct()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Stream<Element> dependencies() {
        try {
            Element project = DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(Repository.ROOT.resolve(folder).resolve("pom.xml").toFile())
                    .getDocumentElement();
            return entries(project, "dependencies").filter(dependency -> !hasScope(dependency, "test"));
        } catch (IOException | ParserConfigurationException | SAXException e) {
            throw new IllegalStateException("Cannot read the POM of " + folder, e);
        }
    }

    private static Optional<PublishedModule> moduleOf(Element dependency) {
        return ALL.stream()
                .filter(module -> coordinates(dependency).equals("io.distlock:" + module.artifactId()))
                .findFirst();
    }

    private static boolean hasScope(Element dependency, String scope) {
        return scope.equals(DomUtils.getChildElementValueByTagName(dependency, "scope"));
    }

    private static String coordinates(Element artifact) {
        return DomUtils.getChildElementValueByTagName(artifact, "groupId") + ":"
                + DomUtils.getChildElementValueByTagName(artifact, "artifactId");
    }

    private static Stream<Element> entries(Element parent, String list) {
        return DomUtils.getChildElementsByTagName(parent, list).stream()
                .flatMap(element -> DomUtils.getChildElements(element).stream());
    }
}
