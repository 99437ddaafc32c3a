package example;

import java.util.Map;

/** What the two services observed while they handled an order. */
public record Receipt(Map<String, String> facts) {}
