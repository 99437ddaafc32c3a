package io.distlock.documentation.snippet.testing;

interface StockClient {

    void deduct(String item, int quantity);
}
