package io.distlock.documentation.snippet.order;

/** Stands for the Feign client of the tutorial. */
interface StockClient {

    void deduct(String item, int quantity);
}
