package io.distlock.samples.remotebranch;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Signs and verifies headers with the secrets that the services share, see docs/reference/remote-branches.md. Thread-safe. */
final class Signatures {

    private static final String KEY_ID = "default";

    private final List<SecretKeySpec> keys;

    /** The first secret signs, and all of them verify. A rotation needs two. */
    Signatures(List<String> secrets) {
        this.keys = secrets.stream()
                .map(secret -> new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), "HmacSHA256"))
                .toList();
    }

    /** Value of a header with these fields. */
    String write(String header, String fields) {
        return write(header, fields, "");
    }

    /** Value of a header whose signature also covers a method and path. */
    String write(String header, String fields, String beside) {
        String body = "v=1;k=" + KEY_ID + ";" + fields;
        return body + ";s=" + sign(keys.get(0), header, body, beside);
    }

    /**
     * Fields of the one value that there must be.
     *
     * @param values all of the header
     * @param fields their form
     * @param beside method and path of a command or log request, else empty
     */
    Matcher read(String header, List<String> values, int lengthMax, String fields, String beside)
            throws RefusedException {
        if (values.size() != 1) {
            throw new RefusedException(values.isEmpty() ? 401 : 400, header + " is there " + values.size() + " times");
        }
        String value = values.get(0);
        if (value.length() > lengthMax) {
            throw new RefusedException(413, header + " is too long");
        }
        Matcher form = Pattern.compile("(?<body>v=1;k=[A-Za-z0-9_-]{1,32};" + fields + ");s=(?<s>[A-Za-z0-9_-]{43})")
                .matcher(value);
        if (!form.matches()) {
            throw new RefusedException(400, header + " is malformed");
        }
        // Try every key, because the sender can have the same secret under any ID.
        byte[] signature = form.group("s").getBytes(StandardCharsets.US_ASCII);
        if (keys.stream()
                .map(key -> sign(key, header, form.group("body"), beside).getBytes(StandardCharsets.US_ASCII))
                .noneMatch(expected -> MessageDigest.isEqual(expected, signature))) {
            throw new RefusedException(401, header + " has a wrong signature");
        }
        return form;
    }

    private static String sign(SecretKeySpec key, String header, String body, String beside) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(key);
            byte[] text = (header + "\n" + body + "\n" + beside).getBytes(StandardCharsets.US_ASCII);
            return Base64.getUrlEncoder().withoutPadding().encodeToString(mac.doFinal(text));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
