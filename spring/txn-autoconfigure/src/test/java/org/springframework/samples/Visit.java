package org.springframework.samples;

/** A request of an application that began as a copy of one of Spring's samples. */
public record Visit(String id) {}
