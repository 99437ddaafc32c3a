package example;

interface Book {

    /** Inserts a row, and describes how. */
    String write(String id);
}
