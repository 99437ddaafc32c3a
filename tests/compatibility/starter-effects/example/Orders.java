package example;

import org.springframework.data.annotation.Id;
import org.springframework.data.repository.CrudRepository;

/** A repository that does not name its store, which Spring Data accepts as long as it has only one module. */
interface Orders extends CrudRepository<Orders.Order, Long> {

    record Order(@Id Long id) {}
}
