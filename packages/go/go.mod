module ottla

go 1.23
