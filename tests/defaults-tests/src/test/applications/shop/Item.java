package example;

public record Item(String id) {}
