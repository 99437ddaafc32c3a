package example;

/** One way to call the stock service. An order selects it by its bean name. */
interface StockClient {

    Receipt take(Item item, String authorization);
}
