package io.distlock.txn.remote;

import io.distlock.txn.remote.Refusal.Reason;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A kind of header: {@code v=1;k=<key id>;<fields>;s=<signature>}. The fields are of a fixed form and order, so there is one text for one
 * meaning; lengths are checked before anything else looks at the text.
 */
enum SignedHeader {
    CONTEXT(
            RemoteHeaders.CONTEXT,
            512,
            "tx=(?<tx>[0-9a-f-]{35,50});br=(?<br>[0-9.]{1,32});to=(?<to>[\\w.-]{1,48});at=(?<at>[0-9]{1,15});"
                    + "ms=(?<ms>[0-9]{1,8});n=(?<n>[\\w-]{22})"),
    ANSWER(
            RemoteHeaders.ANSWER,
            6144,
            "n=(?<n>[\\w-]{22});"
                    + "b=(?<b>[0-9.]{1,32}@[\\w.-]{1,48}=(?:P[0-9]{0,2}|[RN])(?:[+][0-9.]{1,32}@[\\w.-]{1,48}=P[0-9]{0,2}){0,63})"),
    WRITES(
            RemoteHeaders.WRITES,
            2560,
            "n=(?<n>[\\w-]{22});m=(?<m>reject|warn|ignore);w=(?<w>[\\w.*%+@,-]*)(?:;r=(?<r>[\\w.*%+-]+))?"),
    COMMAND(RemoteHeaders.COMMAND, 256, "to=(?<to>[\\w.-]{1,48});at=(?<at>[0-9]{1,15});n=(?<n>[\\w-]{22})"),
    OUTCOME(RemoteHeaders.OUTCOME, 192, "n=(?<n>[\\w-]{22});o=(?<o>[a-z-]{1,16})"),
    LOG_ANSWER(
            RemoteHeaders.OUTCOME,
            6656,
            "n=(?<n>[\\w-]{22});l=(?<l>[0-9a-f]{16});o=(?<o>[a-z-]{1,16})"
                    + "(?:;b=(?<b>[0-9.]{1,32}@[\\w.:-]{1,64}(?:[+][0-9.]{1,32}@[\\w.:-]{1,64}){0,63}))?");

    private static final Pattern VERSION = Pattern.compile("v=([0-9]{1,4});.*", Pattern.DOTALL);

    final String header;
    private final int lengthMax;
    private final Pattern form;

    SignedHeader(String header, int lengthMax, String fields) {
        this.header = header;
        this.lengthMax = lengthMax;
        this.form = compile("(?<body>v=1;k=(?<k>[\\w-]{1,32});" + fields + ");s=(?<s>[\\w-]{43})");
    }

    /** {@link Pattern} finds listed characters in one table, but tests each range of a class separately, which is several times slower. */
    private static Pattern compile(String form) {
        return Pattern.compile(form.replace("\\w", "A-Za-z0-9_")
                .replace("A-Z", "ABCDEFGHIJKLMNOPQRSTUVWXYZ")
                .replace("a-z", "abcdefghijklmnopqrstuvwxyz")
                .replace("a-f", "abcdef")
                .replace("0-9", "0123456789"));
    }

    /**
     * The header's value.
     *
     * @param fields in the form of the kind
     * @param beside text outside of the header that the signature covers too, such as the path; may be empty
     */
    String write(RemoteKeys keys, String fields, String beside) {
        String keyId = keys.current();
        String body = "v=1;k=" + keyId + ";" + fields;
        String text = body + ";s=" + keys.sign(keyId, signed(body, beside));
        if (text.length() > lengthMax || !form.matcher(text).matches()) {
            throw new IllegalArgumentException("Not a value of header " + header + ": " + body);
        }
        return text;
    }

    /** Reads the only value that there must be. */
    Verified<Matcher> read(RemoteKeys keys, List<String> values, String beside) {
        if (values.isEmpty()) {
            return Verified.refused(Reason.MISSING, header);
        }
        if (values.size() > 1) {
            return Verified.refused(Reason.REPEATED, header, values.size());
        }
        String text = values.get(0);
        if (text.length() > lengthMax) {
            return Verified.refused(Reason.TOO_LONG, header, text.length(), lengthMax);
        }
        if (!text.startsWith("v=1;")) {
            Matcher version = VERSION.matcher(text);
            return version.matches()
                    ? Verified.refused(Reason.UNKNOWN_VERSION, header, version.group(1))
                    : Verified.refused(Reason.MALFORMED, header);
        }
        Matcher fields = form.matcher(text);
        if (!fields.matches()) {
            return Verified.refused(Reason.MALFORMED, header);
        }
        String keyId = fields.group("k");
        if (!keys.verifyWithAny(keyId, signed(fields.group("body"), beside), fields.group("s"))) {
            return Verified.refused(keys.knows(keyId) ? Reason.BAD_SIGNATURE : Reason.UNKNOWN_KEY, keyId);
        }
        return new Verified.Accepted<>(fields);
    }

    /** The name of the header is signed too, so that one kind does not pass for another. */
    private String signed(String body, String beside) {
        return header + "\n" + body + "\n" + beside;
    }
}
