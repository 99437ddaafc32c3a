package io.distlock.documentation.snippet.testing;

interface AccountClient {

    void debit(String customer, int amount);
}
