package example;

import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.ResponseStatus;

/** Fails an order after its call has succeeded. */
@ResponseStatus(HttpStatus.PAYMENT_REQUIRED)
class DeclinedException extends RuntimeException {}
