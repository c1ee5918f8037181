module ottla

go 1.24
