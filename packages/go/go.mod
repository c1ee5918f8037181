module ottla

go 1.27
