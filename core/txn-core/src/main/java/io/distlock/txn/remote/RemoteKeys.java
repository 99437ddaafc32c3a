package io.distlock.txn.remote;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The secrets that services share: one signs, all of them verify, whichever ID a message names. To rotate, add the new key everywhere, then
 * let it sign everywhere, then remove the old one. Thread-safe.
 */
public final class RemoteKeys {

    private static final String ALGORITHM = "HmacSHA256";
    private static final int SECRET_BYTES_MIN = 32;
    private static final Pattern KEY_ID = Pattern.compile("[A-Za-z0-9_-]{1,32}");

    private final Map<String, SecretKeySpec> keys;
    private final Map<String, Mac> initialized; // only cloned, never used
    private final String current;

    /**
     * Keys by id.
     *
     * @param current id of the key that signs
     * @param secrets all keys, each of 32 bytes or more; ids are {@code [A-Za-z0-9_-]}, 1 to 32 characters
     */
    public RemoteKeys(String current, Map<String, byte[]> secrets) {
        this.keys = new HashMap<>();
        this.initialized = new ConcurrentHashMap<>();
        this.current = current;
        secrets.forEach((id, secret) -> {
            if (!KEY_ID.matcher(id).matches()) {
                throw new IllegalArgumentException("Id of a key must match " + KEY_ID);
            }
            if (secret.length < SECRET_BYTES_MIN) {
                throw new IllegalArgumentException(
                        "Key '%s' has %d bytes, at least %d are needed".formatted(id, secret.length, SECRET_BYTES_MIN));
            }
            keys.put(id, new SecretKeySpec(secret, ALGORITHM));
        });
        if (!keys.containsKey(current)) {
            throw new IllegalArgumentException("There is no key with the id of the one that signs");
        }
    }

    String current() {
        return current;
    }

    boolean knows(String keyId) {
        return keys.containsKey(keyId);
    }

    String sign(String keyId, String text) {
        // not ASCII, in which all other characters are one
        byte[] signature = mac(keyId).doFinal(text.getBytes(StandardCharsets.UTF_8));
        return Base64.getUrlEncoder().withoutPadding().encodeToString(signature);
    }

    private Mac mac(String keyId) {
        try {
            return (Mac) initialized.computeIfAbsent(keyId, this::newMac).clone();
        } catch (CloneNotSupportedException optionalForProviders) {
            return newMac(keyId);
        }
    }

    private Mac newMac(String keyId) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(keys.get(keyId));
            return mac;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("This Java has no " + ALGORITHM, e);
        }
    }

    /** Tries the named key first. During a rotation, the sender may have the same secret under another ID. */
    boolean verifyWithAny(String keyId, String text, String signature) {
        return (knows(keyId) && verify(keyId, text, signature))
                || keys.keySet().stream().anyMatch(id -> !id.equals(keyId) && verify(id, text, signature));
    }

    /** Takes the same time wherever the difference is. Compares texts, because some differ that decode to the same bytes. */
    boolean verify(String keyId, String text, String signature) {
        return MessageDigest.isEqual(
                sign(keyId, text).getBytes(StandardCharsets.UTF_8), signature.getBytes(StandardCharsets.UTF_8));
    }

    /** Ids only. */
    @Override
    public String toString() {
        return "RemoteKeys[current=" + current + ", ids=" + keys.keySet() + "]";
    }
}
