package io.distlock.txn.dubbo;

import java.util.List;
import java.util.Map;

/** The names of the attachments. They differ from the HTTP headers, because Triple can run behind distlock's servlet filter. */
final class Attachments {

    static final String CONTEXT = "distlock-dubbo-transaction";
    static final String VOTE = "distlock-dubbo-branches";
    static final String WRITES = "distlock-dubbo-writes";

    private Attachments() {}

    /** Reads and removes a value. Dubbo would pass it on: that of a request to further calls, and that of a response to the caller. */
    static List<String> take(Map<String, Object> attachments, String name) {
        return attachments.containsKey(name) ? List.of(String.valueOf(attachments.remove(name))) : List.of();
    }
}
