package example;

import org.springframework.data.repository.CrudRepository;

interface Entries extends CrudRepository<Entry, Long> {}
