package io.distlock.txn.autoconfigure.http.tomcat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** The bytes of an HTTP/1.1 request that have arrived so far. They only choose a thread: Tomcat parses the request itself. Immutable. */
record RequestStart(String text) {

    private static final String LINE_END = "\r\n";

    /** Reads the remaining bytes without consuming them. */
    static RequestStart of(ByteBuffer received) {
        return new RequestStart(
                StandardCharsets.ISO_8859_1.decode(received.duplicate()).toString());
    }

    boolean isGetOrPostBelow(String path) {
        return text.startsWith("POST " + path) || text.startsWith("GET " + path);
    }

    /** Returns the values of a header, from the complete lines before the body. */
    List<String> header(String name) {
        String prefix = name + ":";
        List<String> values = new ArrayList<>();
        int start = 0;
        for (int end = text.indexOf(LINE_END); end > start; end = text.indexOf(LINE_END, start)) {
            if (text.regionMatches(true, start, prefix, 0, prefix.length())) {
                values.add(text.substring(start + prefix.length(), end).strip());
            }
            start = end + LINE_END.length();
        }
        return values;
    }
}
