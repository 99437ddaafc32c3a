package example;

import org.springframework.data.annotation.Id;

record Entry(@Id Long id, String item) {}
